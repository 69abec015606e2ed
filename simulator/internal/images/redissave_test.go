package images_test

import (
	"testing"
	"time"
)

func TestRedisSavesPeriodically(t *testing.T) {
	for name, c := range map[string]struct {
		args    []string
		savesAt time.Duration // zero for never
	}{
		"default":         {nil, time.Hour},
		"one point":       {[]string{"--save", "20 1"}, 20 * time.Second},
		"too few changes": {[]string{"--save", "20 3 60 2"}, time.Minute},
		"two directives":  {[]string{"--save", "20", "1", "--save", "60", "1"}, 20 * time.Second},
		"disabled":        {[]string{"--save", "20 1", "--save", ""}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t)
			db := cluster.run("db", "redis", append([]string{"redis-server"}, c.args...)...)
			db.check("redis-cli set a 1; redis-cli set b 2", 0, "OK\nOK\n")
			if c.savesAt == 0 {
				cluster.advance(24 * time.Hour)
				db.check("ls /data", 0, "")
				return
			}
			cluster.advance(c.savesAt - 2*time.Second)
			db.check("ls /data", 0, "")
			cluster.advance(3 * time.Second)
			db.check("ls /data; rm /data/dump.rdb", 0, "dump.rdb\n")
			cluster.advance(24 * time.Hour)
			db.check("ls /data", 0, "")
		})
	}
}

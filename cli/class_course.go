package cli

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/net/http/httpguts"

	"kuberow/walkthrough/classroom/syllabus"
)

func classSchedule() *cobra.Command {
	return &cobra.Command{
		Use: "schedule {semester | workshop}", Short: "Print a built-in schedule, to edit it",
		Example: "  kuberow class schedule semester > course.yaml",
		Args:    cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			text, found := syllabus.BuiltIn(strings.Join(args, " "))
			if !found {
				return misuse(c, "expected semester or workshop")
			}
			_, err := c.OutOrStdout().Write(text)
			return err
		},
	}
}

// addCourseFlags adds the flags of kuberow class serve for a schedule, for exams and for signing in.
func (o *classOptions) addCourseFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.Schedule, "schedule", "", "Course to assign: semester, workshop or a YAML file")
	f.StringVar(&o.Start, "start", "", "First day of the --schedule, such as 2030-09-02")
	f.StringVar(&o.TimeZone, "time-zone", "", "Time zone of the --schedule, such as Europe/Berlin")
	f.StringArrayVar(&o.Exams, "exam", nil, "Your own lab, to assign as an exam")
	f.DurationVar(&o.timeLimit, "time-limit", 0, "Time that each student has for a new --exam, such as 90m; 0 for no limit")
	f.BoolVar(&o.NewTeacherKey, "new-teacher-key", false, "Replace the key in the teacher's link")
	f.StringVar(&o.UserHeader, "user-header", "", "Header in which a reverse proxy names the signed-in user")
	f.StringArrayVar(&o.proxies, "trusted-proxy", nil, "IP address or network from which --user-header is accepted")
	f.StringVar(&o.clockFile, "clock-file", "", "For tests: a file whose modification time is the grade record's clock")
	_ = f.MarkHidden("clock-file") // the flag exists
}

func (o *classOptions) readCourseFlags(c *cobra.Command) error {
	if (o.Schedule == "") != (o.Start == "") || (o.Schedule == "") != (o.TimeZone == "") {
		return errors.New("pass all three of --schedule semester --start 2030-09-02 --time-zone Europe/Berlin, " +
			"with your own values")
	}
	if c.Flags().Changed("time-limit") {
		if o.Exams == nil || o.timeLimit < 0 || o.timeLimit%time.Minute != 0 {
			return errors.New("--time-limit needs --exam, and a whole number of minutes, such as 90m")
		}
		o.ExamMinutes = new(int64(o.timeLimit.Minutes()))
	}
	if (o.UserHeader == "") != (len(o.proxies) == 0) {
		return errors.New("--user-header and --trusted-proxy need each other; to forget both, pass --user-header ''")
	}
	if o.UserHeader != "" && !httpguts.ValidHeaderFieldName(o.UserHeader) {
		return fmt.Errorf("--user-header must be a name such as X-Remote-User, got %q", o.UserHeader)
	}
	for _, text := range o.proxies {
		network, err := parseProxyNetwork(text)
		if err != nil || network.Bits() == 0 {
			return fmt.Errorf("--trusted-proxy must be the proxy's own IP address or network, got %q", text)
		}
		o.TrustedProxies = append(o.TrustedProxies, network)
	}
	if o.clockFile != "" {
		o.Clock = func() time.Time {
			if info, err := os.Stat(o.clockFile); err == nil {
				return info.ModTime()
			}
			return time.Now()
		}
	}
	return nil
}

func parseProxyNetwork(text string) (netip.Prefix, error) {
	if strings.Contains(text, "/") {
		return netip.ParsePrefix(text)
	}
	address, err := netip.ParseAddr(text)
	address = address.Unmap()
	return netip.PrefixFrom(address, address.BitLen()), err
}

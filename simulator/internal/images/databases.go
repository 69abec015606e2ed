package images

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
)

// database is an image whose server is not simulated, but whose entrypoint's first check is.
type database struct {
	servers   string // the names under which the entrypoint starts the server
	variables string // one of these must be set, unless the data directory is initialized
	marker    string // the file that shows that it is
	complaint string
}

const (
	mysqlVariables = "MYSQL_ROOT_PASSWORD MYSQL_ALLOW_EMPTY_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD"
	mysqlComplaint = "[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified"
)

var databases = map[string]database{
	"mysql": {"mysqld", mysqlVariables, "/var/lib/mysql/mysql", mysqlComplaint},
	"mariadb": {"mysqld mariadbd", "MARIADB_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH " +
		"MARIADB_ALLOW_EMPTY_ROOT_PASSWORD MARIADB_RANDOM_ROOT_PASSWORD " + mysqlVariables,
		"/var/lib/mysql/mysql", mysqlComplaint},
	"postgres": {"postgres", "POSTGRES_PASSWORD POSTGRES_HOST_AUTH_METHOD", "/var/lib/postgresql/data/PG_VERSION",
		"Error: Database is uninitialized and superuser password is not specified."},
}

// StartDatabase does what the entrypoint of a database image does first. It returns a program that reports missing
// variables, or else marks the data directory as initialized and returns nil, as it does for any other container.
func StartDatabase(reference string, command, args []string, c *kernel.Container) kernel.Program {
	repository, _ := imagemodel.Split(reference)
	d, ok := databases[repository]
	if !ok || len(command) > 0 && path.Base(command[0]) != "docker-entrypoint.sh" {
		return nil
	}
	if args = slices.Concat(command[min(1, len(command)):], args); !d.startsServer(args) {
		return nil
	}
	getenv := (&kernel.Process{Env: c.Env}).Getenv
	marker := d.marker
	if dir := getenv("PGDATA"); dir != "" && repository == "postgres" {
		marker = path.Join("/", dir, path.Base(marker))
	}
	if _, err := c.FS.Stat(marker); err == nil {
		return nil
	}
	for name := range strings.FieldsSeq(d.variables) {
		value := cmp.Or(getenv(name), getenv(name+"_FILE"))
		if value != "" && (name != "POSTGRES_HOST_AUTH_METHOD" || value == "trust") {
			// Whether the real server could write here is not modelled, so errors are ignored.
			_ = c.FS.MkdirAll(path.Dir(marker), 0o755)
			_ = c.FS.WriteFile(marker, []byte("kuberow: the database's files are not simulated\n"), 0o644)
			return nil
		}
	}
	return func(p *kernel.Process) int {
		names := strings.NewReplacer(" ", "\n    - ", "METHOD", "METHOD=trust").Replace(" " + d.variables)
		fmt.Fprintf(p.Stderr(), "%s\n    You need to specify one of these variables:%s\n", d.complaint, names)
		return 1
	}
}

func (d database) startsServer(args []string) bool {
	onlyPrints := func(arg string) bool { return arg == "--help" || arg == "--version" || arg == "-V" }
	switch {
	case len(args) == 0:
		return true
	case slices.ContainsFunc(args, onlyPrints):
		return false
	}
	return strings.HasPrefix(args[0], "-") || slices.Contains(strings.Fields(d.servers), args[0])
}

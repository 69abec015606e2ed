package cli

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// Who belongs to the cluster. Any member can be asked.

func memberCommand() *cobra.Command {
	var dir string
	ask := func(c *cobra.Command, verb, path string, params map[string]string, into any) error {
		client, err := clientOf(dir, "kuberow member")
		if err != nil {
			return err
		}
		r := client.Verb(verb).AbsPath(path)
		for name, value := range params {
			r = r.Param(name, value)
		}
		result := r.Do(c.Context())
		if err := result.Error(); err != nil { // which reads the Status that says why
			return fmt.Errorf("request failed: %w", err)
		}
		data, err := result.Raw()
		if err != nil {
			return err
		}
		return json.Unmarshal(data, into)
	}
	c := &cobra.Command{
		Use: "member", Short: "List, add, promote or remove cluster members",
		Long: `List, add, promote or remove cluster members. A new member joins as a learner.
The leader promotes it to voter once it has caught up.`,
		Example: "  kuberow member list\n  kuberow member add second https://10.0.0.2:2380\n  kuberow member remove 3",
		Args:    onlySubcommands("unknown member command %q; use list, add, promote or remove"),
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	serverDir(c.PersistentFlags(), &dir)
	c.AddCommand(&cobra.Command{
		Use: "list", Short: "List members with their roles and replication progress", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var all []server.MemberStatus
			if err := ask(c, http.MethodGet, server.MembersPath, nil, &all); err != nil {
				return err
			}
			w := tabwriter.NewWriter(c.OutOrStdout(), 0, 0, 3, ' ', 0)
			fmt.Fprintln(w, "ID\tNAME\tROLE\tMATCH\tSTATE\tPEER URL")
			for _, m := range all {
				fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\t%s\n",
					m.ID, screen.Plain(m.Name), m.Role, known(m.Match), known(m.State), screen.Plain(m.PeerURL))
			}
			return w.Flush()
		},
	}, &cobra.Command{
		Use: "add NAME URL", Short: "Add a member with a peer URL and print the command that starts it",
		Args: argCount(2, 2, "member add requires a name and a peer URL, such as https://10.0.0.2:2380"),
		RunE: func(c *cobra.Command, args []string) error {
			stored, err := settings.ReadFile(c.Context(), filepath.Join(datadir.FirstDir(dir), "cluster.db"))
			if err != nil {
				return fmt.Errorf("read the cluster's settings: %w", err)
			}
			var added server.MemberInvited
			if err := ask(c, http.MethodPost, server.MembersPath, map[string]string{"name": args[0], "url": args[1]}, &added); err != nil {
				return err
			}
			fmt.Fprintf(c.ErrOrStderr(), "Member %d added. Start it with this command within an hour.\n"+
				"The token works once and grants access to the cluster's keys:\n", added.ID)
			fmt.Fprintf(c.OutOrStdout(), "kuberow serve --name %s --listen-peer-urls %s --join %s%s\n",
				screen.QuotePath(args[0]), screen.QuotePath(args[1]), added.Token, addressFlags(stored.Runtime, args[1]))
			if stored.Encrypts() {
				c.PrintErrln("This cluster encrypts Secrets. Put the key file at the same path on the new member's " +
					"machine, or add --encryption-provider-config FILE.")
			}
			return nil
		},
	})
	for use, o := range map[string]struct{ verb, short string }{
		"promote": {http.MethodPost, "Promote a learner that has caught up (normally automatic)"},
		"remove":  {http.MethodDelete, "Remove a member permanently"},
	} {
		c.AddCommand(&cobra.Command{
			Use: use + " ID", Short: o.short,
			RunE: func(c *cobra.Command, args []string) error {
				if len(args) == 1 {
					if _, err := strconv.ParseUint(args[0], 10, 64); err == nil {
						return ask(c, o.verb, server.MembersPath+"/"+args[0], nil, &struct{}{})
					}
				}
				return Usage("member %s requires one member ID; see kuberow member list", use)
			},
		})
	}
	return c
}

// addressFlags lets real nodes reach a new member at the address of its peer URL. The kubernetes Service has one target
// port, so the member must use that of the others.
func addressFlags(cluster settings.RuntimeRecord, peerURL string) string {
	u, err := url.Parse(peerURL)
	if err != nil || cluster.Name != settings.None {
		return ""
	}
	flags := " --advertise-address IP"
	if ip := net.ParseIP(u.Hostname()); ip.To4() != nil {
		flags = " --advertise-address " + ip.String()
	}
	if members := cluster.Real.Members; len(members) > 0 {
		if port := int(members[0].Address.Port()); port != settings.Defaults().SecurePort {
			flags += fmt.Sprint(" --secure-port ", port)
		}
	}
	return flags
}

// known is a cell that may be unknown.
func known[T comparable](value T) string {
	if value == *new(T) {
		return "?"
	}
	return fmt.Sprint(value)
}

package dockerhost

import (
	"encoding/binary"
	"net/netip"

	"golang.org/x/sys/windows"
)

// routingTable does not free the table, which would need package unsafe. It is small and read once per start.
func routingTable() ([]netip.Prefix, error) {
	var table *windows.MibIpForwardTable2
	if err := windows.GetIpForwardTable2(windows.AF_INET, &table); err != nil {
		return nil, err
	}
	var routes []netip.Prefix
	for _, row := range table.Rows() {
		var address [4]byte
		binary.NativeEndian.PutUint32(address[:], row.DestinationPrefix.Prefix.Data[0])
		routes = append(routes, netip.PrefixFrom(netip.AddrFrom4(address), int(row.DestinationPrefix.PrefixLength)))
	}
	return routes, nil
}

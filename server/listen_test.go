package server

import (
	"net"
	"slices"
	"strings"
	"testing"
)

// The QR code of a room gets the first URL, and the dialog offers the others.
func TestTheAddressOfTheWiFiComesFirst(t *testing.T) {
	for _, c := range []struct{ name, listenOn, adapters, want string }{
		{"Wi-Fi, Docker", "0.0.0.0", "192.168.1.23 172.17.0.1", "192.168.1.23 172.17.0.1"},
		{"VirtualBox, Wi-Fi", "0.0.0.0", "192.168.56.1 192.168.1.23", "192.168.1.23 192.168.56.1"},
		{"WSL, Wi-Fi", "0.0.0.0", "172.27.112.1 10.20.30.40", "10.20.30.40 172.27.112.1"},
		{"public Wi-Fi, Docker", "0.0.0.0", "198.51.100.77 172.17.0.1", "198.51.100.77 172.17.0.1"},
		{"Wi-Fi, VPN", "0.0.0.0", "192.168.1.23 tunnel:10.8.0.6", "192.168.1.23 10.8.0.6"},
		{"VPN, Wi-Fi", "0.0.0.0", "tunnel:10.8.0.6 192.168.1.23", "192.168.1.23 10.8.0.6"},
		{"own hotspot", "0.0.0.0", "127.0.0.1 10.42.0.1", "10.42.0.1"},
		{"every kind", "::", "2001:db8::7 fe80::7 169.254.0.7 10.0.0.1 198.51.100.7 10.0.0.7", "10.0.0.7 198.51.100.7 10.0.0.1 [2001:db8::7]"},
		{"one address", "172.17.0.1", "192.168.1.23 172.17.0.1", "172.17.0.1"},
		{"only this machine", "127.0.0.1", "127.0.0.1 192.168.1.23", ""},
	} {
		var addresses []adapterAddress
		for field := range strings.FieldsSeq(c.adapters) {
			flags := net.FlagUp | net.FlagBroadcast
			ip, isTunnel := strings.CutPrefix(field, "tunnel:")
			if isTunnel {
				flags = net.FlagUp | net.FlagPointToPoint
			}
			addresses = append(addresses, adapterAddress{net.ParseIP(ip), flags})
		}

		var want []string
		for host := range strings.FieldsSeq(c.want) {
			want = append(want, "http://"+host+":8080")
		}
		if got := rankURLs(&net.TCPAddr{IP: net.ParseIP(c.listenOn), Port: 8080}, addresses); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}

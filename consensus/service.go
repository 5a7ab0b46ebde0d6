package consensus

import "strconv"

// ServiceInfo describes a service outside the cluster, such as a storage system. A client may write to it while it
// holds a right from the state machine: a lock or a lease. The right comes with a fencing token, a number that only grows.
// Each write carries the token, so the service can refuse a client that has lost its right. The Name is empty if the
// machine has no service.
type ServiceInfo struct {
	Name           string // "storage"
	Description    string // what it is, and what clients write, in one or two sentences
	GrantCommand   string // the command that gives the right: "lock"
	TokenWord      string // the response to GrantCommand is this word and the token: "token 33"
	ReleaseCommand string // the command that releases the right: "unlock"; may be empty
	ResourceParam  string // the parameter of both commands that names the resource: "name"
	HolderParam    string // the parameter of both commands that names the holder: "session"
}

// ServiceRefusal is the format of the response to a write whose token is older than one that the service has seen.
const ServiceRefusal = "refused: {1} is older than {2}"

// ServiceWriteParts returns the two parts of the write that a client may send to the service after a command and
// its response. The prefix, such as "write printer c1", is empty if the command neither grants nor releases a right. The
// token, such as "token 33", is empty if the client does not hold the right after the command.
func (m *MachineInfo) ServiceWriteParts(command, response string) (prefix, token string) {
	service, c := &m.Service, m.Command(command)
	changesRight := c != nil && (c.Name == service.GrantCommand || c.Name == service.ReleaseCommand)
	if service.Name == "" || !changesRight {
		return "", ""
	}
	if word, number := cutWord(response); c.Name == service.GrantCommand && word == service.TokenWord {
		if _, err := strconv.ParseUint(number, 10, 32); err == nil {
			token = response
		}
	}
	return "write " + c.argument(service.ResourceParam, command) + " " + c.argument(service.HolderParam, command), token
}

// ServiceWrite is what a client writes to the service.
type ServiceWrite struct {
	Resource, Holder string
	Token            uint32
}

// ParseServiceWrite parses a write such as "write printer c1 token 33". The token is 0 if the write has none.
func ParseServiceWrite(text string) (w ServiceWrite) {
	_, rest := cutWord(text)
	w.Resource, rest = cutWord(rest)
	w.Holder, rest = cutWord(rest)
	_, number := cutWord(rest)
	token, _ := strconv.ParseUint(number, 10, 32)
	w.Token = uint32(token)
	return w
}

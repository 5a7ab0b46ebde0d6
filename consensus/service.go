package consensus

import "strconv"

// ServiceInfo describes a service outside the cluster, such as a storage system. A client may write to it while it
// holds a right from the machine: a lock or a lease. The right comes with a fencing token, a number that only grows.
// Each write carries the token, so the service can refuse a client that has lost its right. The Name is empty if the
// machine has no service.
type ServiceInfo struct {
	Name        string // "storage"
	Description string // what it is, and what clients write, in one or two sentences
	Grant       string // the command that gives the right: "lock"
	Word        string // the answer to Grant is this word and the token: "token 33"
	End         string // the command that releases the right: "unlock"; may be empty
	What        string // the parameter of both commands that names the resource: "name"
	Who         string // the parameter of both commands that names the holder: "session"
}

// Right returns how the answer to a command changes the rights of a client. Both results are parts of the client's
// writes to the service. The right is the beginning, "write printer c1"; it is empty if the command is neither Grant
// nor End. The token is the end, "token 33"; it is empty if the client does not hold the right now.
func (m *MachineInfo) Right(command, answer string) (right, token string) {
	service, c := &m.Service, m.Command(command)
	if service.Name == "" || c == nil || c.Name != service.Grant && c.Name != service.End {
		return "", ""
	}
	if word, number := cutWord(answer); c.Name == service.Grant && word == service.Word {
		if _, err := strconv.ParseUint(number, 10, 32); err == nil {
			token = answer
		}
	}
	return "write " + c.argument(service.What, command) + " " + c.argument(service.Who, command), token
}

// ServiceWrite is what a client writes to the service.
type ServiceWrite struct {
	What, Who string
	Token     uint32
}

// ParseServiceWrite parses a write such as "write printer c1 token 33". The token is 0 if the write has none.
func ParseServiceWrite(text string) (w ServiceWrite) {
	_, rest := cutWord(text)
	w.What, rest = cutWord(rest)
	w.Who, rest = cutWord(rest)
	_, number := cutWord(rest)
	token, _ := strconv.ParseUint(number, 10, 32)
	w.Token = uint32(token)
	return w
}

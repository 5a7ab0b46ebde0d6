package machine

// ClientKind is what the clients of a state machine are, for pictures.
type ClientKind uint8

// The kinds of clients.
const (
	People   ClientKind = iota // drawn as phones
	Services                   // other programs, such as a shop
)

// Backend is a state machine whose clients are not [People].
type Backend interface {
	ClientKind() ClientKind
}

// Pipeline is a state machine that passes items from some clients to others. Pictures with enough room show the items
// instead of its summary.
type Pipeline interface {
	// Items calls visit for each item, the oldest first. An item is delivered once all its consumers have received it.
	Items(visit func(text string, isDelivered bool))
}

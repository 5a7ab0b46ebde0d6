// Package bank is a database of accounts, modelled on CockroachDB and Cassandra. A transaction changes
// several accounts as a whole or not at all, so the sum of all accounts never changes.
package bank

import (
	"bytes"
	"strconv"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/consensus/phrase"
)

// Bounds of the bank.
const (
	// NameMax is the largest number of bytes of an account's name.
	NameMax = 32
	// AccountsMax is the largest number of accounts.
	AccountsMax = 4096
	// Start is the first balance of each of the firstAccounts.
	Start = 100
)

// firstAccounts are the accounts that a new bank has.
var firstAccounts = [...]string{"alice", "bob", "carol", "dave"}

// Sum is the total of all balances. It never changes.
const Sum = Start * int64(len(firstAccounts))

// Type returns the bank as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{Info: &info, New: func() consensus.Machine { return New() }}
}

var (
	account = consensus.ParamInfo{Name: "account", Example: "alice", Max: NameMax, Description: "an account"}
	from    = consensus.ParamInfo{Name: "from", Example: "alice", Max: NameMax, Description: "the account that pays"}
	to      = consensus.ParamInfo{Name: "to", Example: "bob", Max: NameMax, Description: "the account that gets it"}
	amount  = consensus.ParamInfo{Name: "amount", Kind: consensus.ParamNumber, Example: "10", Max: Sum, Description: "an amount"}
)

var info = consensus.MachineInfo{
	Name: "bank", Title: "Database",
	Description: "It keeps accounts. A transaction changes several of them as a whole or not at all, as in CockroachDB. The sum of all accounts never changes.",
	Commands: []consensus.CommandInfo{
		{
			Name: "transfer", Params: []consensus.ParamInfo{from, to, amount}, Short: "{from}→{to} {amount}",
			Description: "Moves money from one account to another.", Refuses: "an unknown account, an overdraft, a negative amount",
		},
		{
			Name: "balance", Params: []consensus.ParamInfo{account}, Short: "{account}?", Reads: true,
			Description: "Answers what the account holds.", Refuses: "an unknown account",
		},
		{
			Name: "txn", Short: "{steps}",
			Params:      []consensus.ParamInfo{{Name: "steps", Kind: consensus.ParamWords, Example: "alice-10 bob+7 carol+3 dave?", Max: 256, Description: "steps"}},
			Description: "Does several steps as one transaction, all or none: NAME-AMOUNT pays, NAME+AMOUNT gets, NAME? reads.", Refuses: "steps that do not add up to 0, and what a transfer refuses",
		},
		{
			Name: "open", Params: []consensus.ParamInfo{{Name: "account", Example: "erin", Max: NameMax, Description: "a new account"}}, Short: "new {account}",
			Description: "Opens an empty account.", Refuses: "an account that exists",
		},
		{Name: "total", Short: "total?", Reads: true, Description: "Answers the sum of all accounts, read at one moment."},
	},
	Groups: []consensus.GroupInfo{{Name: "accounts", Description: "what each account holds"}, {Name: "all", Description: "the sum of all accounts"}},
	Own:    []string{"open {name}", "transfer alice {name} 1"},
	Load: []string{
		"transfer {alice|bob} {carol|dave} {1|5|10}", "transfer {carol|dave} {alice|bob} {1|5|10}",
		"txn {alice|bob}-4 carol+3 dave+1 {alice|carol}?", "balance {alice|bob|carol|dave}", "total",
	},
}

// Bank is the state of the database. Make one with New.
type Bank struct {
	machine.Answer
	Accounts machine.Table[*int64] // the balances, by name
}

// New returns a bank with its first accounts.
func New() *Bank {
	b := new(Bank)
	for _, name := range firstAccounts {
		*machine.Edit(&b.Accounts, []byte(name)) = Start
	}
	return b
}

// Apply carries out one command.
func (b *Bank) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return b.Say(problem)
	}
	switch c.Name {
	case "transfer":
		if string(c.Words[0]) == string(c.Words[1]) {
			return b.Say("the accounts must differ")
		}
		if c.Numbers[2] == 0 {
			return b.Say("the amount must be at least 1")
		}
		return b.commit([]step{{name: c.Words[0], add: -c.Numbers[2]}, {name: c.Words[1], add: c.Numbers[2]}})
	case "txn":
		steps, problem := parseSteps(c.Words[0])
		if problem != "" {
			return b.Say(problem)
		}
		return b.commit(steps)
	case "balance":
		if v := b.Accounts.Get(c.Words[0]); v != nil {
			return b.Say(machine.Number(*v))
		}
		return b.refuseAccount(c.Words[0])
	case "open":
		if b.Accounts.Get(c.Words[0]) != nil {
			return b.Say("the account ", string(c.Words[0]), " exists already")
		}
		if len(b.Accounts.Rows) == AccountsMax {
			return b.Say("the bank is full: it has ", machine.Number(AccountsMax), " accounts")
		}
		machine.Edit(&b.Accounts, c.Words[0])
		return b.Say(machine.OK)
	}
	return b.Say(machine.Number(b.sum())) // total
}

// step is a part of a transaction: it adds to an account, or reads it.
type step struct {
	name  []byte
	add   int64
	reads bool
}

// parseSteps parses steps such as "alice-10 bob+10 carol?", or says what is wrong with them.
func parseSteps(text []byte) (steps []step, problem string) {
	sum := int64(0)
	for word, rest := machine.Cut(text); len(word) > 0; word, rest = machine.Cut(rest) {
		at := max(bytes.LastIndexByte(word, '+'), bytes.LastIndexByte(word, '-'), bytes.LastIndexByte(word, '?'))
		if at < 1 || word[at] == '?' && at < len(word)-1 {
			return nil, "a step is written NAME-AMOUNT, NAME+AMOUNT or NAME?, not " + string(word)
		}
		s := step{name: word[:at], reads: word[at] == '?'}
		if !s.reads {
			n, err := strconv.ParseUint(string(word[at+1:]), 10, 32)
			if err != nil || int64(n) > Sum {
				return nil, "the amount is not a whole number up to " + machine.Number(Sum) + ": " + string(word)
			}
			s.add = int64(n)
			if word[at] == '-' {
				s.add = -s.add
			}
		}
		sum += s.add
		steps = append(steps, s)
	}
	if sum != 0 {
		return nil, "the steps add up to " + machine.Number(sum) + ", not to 0"
	}
	return steps, ""
}

// commit does all steps, or none if one of them is impossible.
func (b *Bank) commit(steps []step) []byte {
	for i, s := range steps {
		balance := b.Accounts.Get(s.name)
		if balance == nil {
			return b.refuseAccount(s.name)
		}
		after := *balance
		for _, earlier := range steps[:i+1] {
			if string(earlier.name) == string(s.name) {
				after += earlier.add
			}
		}
		if after < 0 {
			return b.Say(string(s.name), " has only ", machine.Number(*balance))
		}
	}
	answer := machine.OK
	for _, s := range steps {
		if s.reads {
			answer += " " + string(s.name) + "=" + machine.Number(*b.Accounts.Get(s.name))
		} else {
			*machine.Edit(&b.Accounts, s.name) += s.add
		}
	}
	return b.Say(answer)
}

func (b *Bank) refuseAccount(name []byte) []byte { return b.Say("there is no account ", string(name)) }

func (b *Bank) sum() (sum int64) {
	for i := range b.Accounts.Rows {
		sum += *b.Accounts.Rows[i].Value
	}
	return sum
}

// Check returns an error if an invariant is broken.
func (b *Bank) Check() error {
	if sum := b.sum(); sum != Sum {
		return phrase.Errorf("all accounts together hold {1}, not {2}", machine.Number(sum), machine.Number(Sum))
	}
	for _, row := range b.Accounts.Rows {
		if *row.Value < 0 {
			return phrase.Errorf("{1} is overdrawn", row.Key)
		}
	}
	return nil
}

// Clone returns an independent copy.
func (b *Bank) Clone() consensus.Machine { return &Bank{Accounts: b.Accounts.Share()} }

// Save appends the state to data.
func (b *Bank) Save(data []byte) []byte { return machine.Save(data, b) }

// Load replaces the state with what Save wrote.
func (b *Bank) Load(data []byte) bool { return machine.Load(data, b) }

// Inspect returns the accounts, and their sum.
func (b *Bank) Inspect() []consensus.Field {
	fields := consensus.FieldList{Group: "accounts"}
	for _, row := range b.Accounts.Rows {
		fields.AddText(row.Key, machine.Number(*row.Value))
	}
	fields.Group = "all"
	fields.AddText("total", machine.Number(b.sum()))
	return fields.Fields
}

// Package bank is a database of accounts, modeled on CockroachDB and Cassandra. A transaction changes
// several accounts as a whole or not at all, so the sum of all accounts never changes.
package bank

import (
	"bytes"
	"strconv"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/internal/phrase"
)

// Bounds of the bank.
const (
	// NameMax is the largest number of bytes of an account's name.
	NameMax = 32
	// AccountsMax is the largest number of accounts.
	AccountsMax = 4096
	// InitialBalance is the balance with which each of the initialAccounts starts.
	InitialBalance = 100
)

// initialAccounts are the accounts that a new bank has.
var initialAccounts = [...]string{"alice", "bob", "carol", "dave"}

// TotalBalance is the sum of all balances. It never changes.
const TotalBalance = InitialBalance * int64(len(initialAccounts))

// Type returns the bank as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return New() }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var (
	accountParam = consensus.ParamInfo{Name: "account", Example: "alice", Max: NameMax, Description: "an account"}
	fromParam    = consensus.ParamInfo{Name: "from", Example: "alice", Max: NameMax, Description: "the source account"}
	toParam      = consensus.ParamInfo{Name: "to", Example: "bob", Max: NameMax, Description: "the destination account"}
	amountParam  = consensus.ParamInfo{
		Name: "amount", Kind: consensus.ParamNumber, Example: "10", Max: TotalBalance, Description: "an amount",
	}
)

var info = consensus.MachineInfo{
	Name: "bank", Title: "Database",
	Description: "Holds accounts. A transaction updates several of them atomically, as in CockroachDB. The total balance never changes.",
	Commands: []consensus.CommandInfo{
		{
			Name: "transfer", Params: []consensus.ParamInfo{fromParam, toParam, amountParam}, Short: "{from}→{to} {amount}",
			Own:         "pay {to} {amount}",
			Description: "Moves money from one account to another.",
			Refusals:    "an unknown account, an overdraft, a negative amount",
		},
		{
			Name: "balance", Params: []consensus.ParamInfo{accountParam}, Own: "balance", ReadOnly: true,
			Description: "Returns the account's balance.", Refusals: "an unknown account",
		},
		{
			Name: "txn",
			Params: []consensus.ParamInfo{
				{
					Name: "steps", Kind: consensus.ParamWords, Example: "alice-10 bob+7 carol+3 dave?", Max: 256,
					Description: "steps",
				},
			},
			Description: "Runs several steps as one atomic transaction: NAME-AMOUNT debits, NAME+AMOUNT credits, NAME? reads.",
			Refusals:    "steps that do not add up to 0, and anything a transfer would reject",
		},
		{
			Name:        "open",
			Params:      []consensus.ParamInfo{{Name: "account", Example: "erin", Max: NameMax, Description: "a new account"}},
			Description: "Opens an empty account.", Refusals: "an account that already exists",
		},
		{Name: "total", ReadOnly: true, Description: "Returns the total of all accounts, read atomically."},
	},
	Groups: []consensus.GroupInfo{
		{Name: "accounts", Description: "each account's balance"}, {Name: "all", Description: "the sum of all accounts"},
	},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"open {name}", "transfer alice {name} 1"},
	Load: []string{
		"transfer {alice|bob} {carol|dave} {1|5|10}", "transfer {carol|dave} {alice|bob} {1|5|10}",
		"txn {alice|bob}-4 carol+3 dave+1 {alice|carol}?", "balance {alice|bob|carol|dave}", "total",
	},
}

// The formats of the responses.
var (
	sameAccount   = info.Responses.Declare("the accounts must differ")
	zeroAmount    = info.Responses.Declare("the amount must be at least 1")
	accountExists = info.Responses.Declare("the account {1} exists already")
	bankFull      = info.Responses.Declare("the bank is full: it has {1} accounts")
	invalidStep   = info.Responses.Declare("a step is written NAME-AMOUNT, NAME+AMOUNT or NAME?, not {1}")
	invalidAmount = info.Responses.Declare("the amount is not a whole number up to {1}: {2}")
	unbalanced    = info.Responses.Declare("the steps add up to {1}, not to 0")
	overdraft     = info.Responses.Declare("{1} has only {2}")
	noAccount     = info.Responses.Declare("there is no account {1}")
)

// Bank is the state of the database. Make one with New.
type Bank struct {
	machine.ResponseBuffer
	Balances machine.Table[*int64] // by the name of the account
}

// New returns a bank with its initial accounts.
func New() *Bank {
	b := new(Bank)
	for _, name := range initialAccounts {
		*machine.Edit(&b.Balances, []byte(name)) = InitialBalance
	}
	return b
}

// changeOf describes a write. A balance depends on all transfers, so nothing replaces one.
func changeOf(c machine.Command) consensus.Change {
	if c.Name != "txn" {
		return consensus.Change{IsConfirmedBy: machine.IsOK}
	}
	steps, _ := parseSteps(c.Words[0])
	for _, s := range steps {
		if netChange(steps, s.account) != 0 {
			return consensus.Change{IsConfirmedBy: machine.HasFormat(machine.OK, machine.OK+" {account}={balances…}")}
		}
	}
	return consensus.Change{}
}

// Apply carries out one command.
func (b *Bank) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return b.Reply(problem)
	}
	switch c.Name {
	case "transfer":
		return b.transfer(c.Words[0], c.Words[1], c.Numbers[2])
	case "txn":
		steps, problem := parseSteps(c.Words[0])
		if problem != "" {
			return b.Reply(problem)
		}
		return b.commit(steps)
	case "balance":
		if v := b.Balances.Get(c.Words[0]); v != nil {
			return b.Reply(machine.FormatNumber(*v))
		}
		return b.Reply(noAccount, string(c.Words[0]))
	case "open":
		return b.open(c.Words[0])
	}
	b.AddWork(len(b.Balances.Rows) / 32)
	return b.Reply(machine.FormatNumber(b.sum())) // The command is total.
}

func (b *Bank) transfer(payer, payee []byte, amount int64) []byte {
	if string(payer) == string(payee) {
		return b.Reply(sameAccount)
	}
	if amount == 0 {
		return b.Reply(zeroAmount)
	}
	return b.commit([]step{{account: payer, delta: -amount}, {account: payee, delta: amount}})
}

// open adds an empty account.
func (b *Bank) open(account []byte) []byte {
	if b.Balances.Get(account) != nil {
		return b.Reply(accountExists, string(account))
	}
	if len(b.Balances.Rows) == AccountsMax {
		return b.Reply(bankFull, machine.FormatNumber(AccountsMax))
	}
	machine.Edit(&b.Balances, account)
	return b.Reply(machine.OK)
}

// step is a part of a transaction: it adds to an account, or reads it.
type step struct {
	account []byte
	delta   int64
	isRead  bool
}

// parseSteps parses steps such as "alice-10 bob+10 carol?", or returns what is wrong with them.
func parseSteps(text []byte) (steps []step, problem string) {
	sum := int64(0)
	for word, rest := machine.CutWord(text); len(word) > 0; word, rest = machine.CutWord(rest) {
		s, stepProblem := parseStep(word)
		if stepProblem != "" {
			return nil, stepProblem
		}
		sum += s.delta
		steps = append(steps, s)
	}
	if sum != 0 {
		return nil, consensus.FillFormat(unbalanced, machine.FormatNumber(sum))
	}
	return steps, ""
}

// parseStep parses one step, such as "alice-10", or returns what is wrong with it.
func parseStep(word []byte) (s step, problem string) {
	operatorIndex := max(bytes.LastIndexByte(word, '+'), bytes.LastIndexByte(word, '-'), bytes.LastIndexByte(word, '?'))
	if operatorIndex < 1 || word[operatorIndex] == '?' && operatorIndex < len(word)-1 {
		return step{}, consensus.FillFormat(invalidStep, string(word))
	}
	account, operator := word[:operatorIndex], word[operatorIndex]
	if operator == '?' {
		return step{account: account, isRead: true}, ""
	}
	amount, err := strconv.ParseUint(string(word[operatorIndex+1:]), 10, 32)
	if err != nil || int64(amount) > TotalBalance {
		return step{}, consensus.FillFormat(invalidAmount, machine.FormatNumber(TotalBalance), string(word))
	}
	if operator == '-' {
		return step{account: account, delta: -int64(amount)}, ""
	}
	return step{account: account, delta: int64(amount)}, ""
}

// commit does all steps, or none if one of them is impossible.
func (b *Bank) commit(steps []step) []byte {
	b.AddWork(len(steps) * len(steps) / 8) // each step looks at those before it
	for i, s := range steps {
		balance := b.Balances.Get(s.account)
		if balance == nil {
			return b.Reply(noAccount, string(s.account))
		}
		if *balance+netChange(steps[:i+1], s.account) < 0 {
			return b.Reply(overdraft, string(s.account), machine.FormatNumber(*balance))
		}
	}
	response := machine.OK
	for _, s := range steps {
		if s.isRead {
			response += " " + string(s.account) + "=" + machine.FormatNumber(*b.Balances.Get(s.account))
		} else {
			*machine.Edit(&b.Balances, s.account) += s.delta
		}
	}
	return b.Reply(response)
}

// netChange returns how much the steps add to an account.
func netChange(steps []step, account []byte) (delta int64) {
	for _, s := range steps {
		if string(s.account) == string(account) {
			delta += s.delta
		}
	}
	return delta
}

func (b *Bank) sum() (sum int64) {
	for i := range b.Balances.Rows {
		sum += *b.Balances.Rows[i].Value
	}
	return sum
}

// Check returns an error if an invariant is broken.
func (b *Bank) Check() error {
	if sum := b.sum(); sum != TotalBalance {
		return phrase.Errorf("all accounts together hold {1}, not {2}",
			machine.FormatNumber(sum), machine.FormatNumber(TotalBalance))
	}
	for _, row := range b.Balances.Rows {
		if *row.Value < 0 {
			return phrase.Errorf("{1} is overdrawn", row.Key)
		}
	}
	return nil
}

// Clone returns an independent copy.
func (b *Bank) Clone() consensus.Machine { return &Bank{Balances: b.Balances.Share()} }

// Save appends the state to data.
func (b *Bank) Save(data []byte) []byte { return machine.Save(data, b) }

// Load replaces the state with what Save wrote.
func (b *Bank) Load(data []byte) bool { return machine.Load(data, b) }

// Inspect returns the accounts, and their sum.
func (b *Bank) Inspect() []consensus.Field {
	fields := consensus.FieldList{Group: "accounts"}
	for _, row := range b.Balances.Rows {
		fields.AddText(row.Key, machine.FormatNumber(*row.Value))
	}
	fields.Group = "all"
	fields.AddText("total", machine.FormatNumber(b.sum()))
	return fields.Fields
}

// Summary implements consensus.Summarizer: the balances, under capitalized names.
func (b *Bank) Summary(topics []string, limit int) (lines []consensus.Field) {
	for _, i := range machine.Pick(topics, limit, len(b.Balances.Rows), b.Balances.Find) {
		name := []byte(b.Balances.Rows[i].Key)
		if name[0] >= 'a' && name[0] <= 'z' {
			name[0] -= 'a' - 'A'
		}
		lines = append(lines, consensus.Field{Name: string(name), Value: machine.FormatNumber(*b.Balances.Rows[i].Value)})
	}
	return lines
}

package sweep

import (
	"cmp"
	"errors"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
)

// One is the number 1. All values count millionths of their unit, so times count nanoseconds.
const One = 1_000_000

// Number is a value with its unit. The unit of all times is "ms".
type Number struct {
	Value int64
	Unit  string
}

// String returns the number as a script has it.
func (n Number) String() string {
	if n.Unit == "ms" {
		return scenario.FormatSpan(consensus.Duration(n.Value))
	}
	return consensus.FormatDecimal(n.Value, One) + n.Unit
}

// ParseNumber reads a number that is not negative. Its unit is one of time, "%", "/s", "Mbit/s" or none. The error is a
// sentence.
func ParseNumber(text string) (Number, error) {
	unit := strings.TrimLeft(text, "0123456789.")
	digits := strings.TrimSuffix(text, unit)
	if t, err := scenario.ParseSpan(text); err == nil && unit != "" && t >= 0 {
		return Number{int64(t), "ms"}, nil
	}
	millionths, err := scenario.ParseSpan(digits + "ms") // A nanosecond is a millionth of a millisecond.
	if err != nil || !slices.Contains([]string{"", "%", "/s", "Mbit/s"}, unit) {
		return Number{}, phrase.Errorf("{1} is neither a number nor a name; write spaces around + - * / and ^", strconv.Quote(text))
	}
	return Number{int64(millionths), unit}, nil
}

// evaluate returns the value of a name, which may be any text, or the result of a calculation.
func (p *plan) evaluate(expression string) (string, error) {
	if value, ok := p.values[expression]; ok {
		return value, nil
	}
	c := calculation{plan: p, words: strings.Fields(strings.NewReplacer("(", " ( ", ")", " ) ").Replace(expression))}
	n := c.expression(0)
	if len(c.words) > 0 {
		c.fail(phrase.Errorf("the line should end before {1}", strconv.Quote(c.words[0])))
	}
	return n.String(), c.err
}

// calculation reads an expression and computes it. It keeps the first error.
type calculation struct {
	plan  *plan
	words []string
	err   error
}

// operators has the levels of precedence, the lowest first.
var operators = [][]string{{"+", "-"}, {"*", "/"}, {"^"}}

func (c *calculation) fail(err error) { c.err = cmp.Or(c.err, err) }

func (c *calculation) next() (word string) {
	if len(c.words) > 0 {
		word, c.words = c.words[0], c.words[1:]
	}
	return word
}

// expression reads operands that are joined by the operators of a level.
func (c *calculation) expression(level int) Number {
	if level == len(operators) {
		return c.operand()
	}
	n := c.expression(level + 1)
	for len(c.words) > 0 && slices.Contains(operators[level], c.words[0]) {
		operator := c.next()
		n = c.apply(n, operator, c.expression(level+1))
	}
	return n
}

// operand reads a number, a name, "random" or an expression in brackets.
func (c *calculation) operand() Number {
	word := c.next()
	switch word {
	case "random":
		return Number{Value: c.plan.random.Below(One)}
	case "(":
		n := c.expression(0)
		if c.next() != ")" {
			c.fail(errors.New("a closing bracket is missing"))
		}
		return n
	}
	n, err := ParseNumber(cmp.Or(c.plan.values[word], word))
	c.fail(err)
	return n
}

// apply computes one operation. Numbers are never negative, and have at most one unit.
func (c *calculation) apply(a Number, operator string, b Number) Number {
	same := a.Unit == b.Unit
	n := Number{-1, cmp.Or(a.Unit, b.Unit)} // It stays negative if no case applies.
	switch {
	case operator == "+" && same:
		n.Value = a.Value + b.Value
	case operator == "-" && same:
		n.Value = a.Value - b.Value
	case operator == "*" && (a.Unit == "" || b.Unit == ""):
		n.Value = scale(a.Value, b.Value, One)
	case operator == "/" && same:
		n = Number{Value: scale(a.Value, One, b.Value)}
	case operator == "/" && b.Unit == "":
		n.Value = scale(a.Value, One, b.Value)
	case operator == "^" && n.Unit == "" && b.Value%One == 0 && b.Value <= consensus.NodesMax*One:
		n.Value = One
		for range b.Value / One {
			n.Value = scale(n.Value, a.Value, One)
		}
	}
	if n.Value < 0 {
		c.fail(phrase.Errorf("{1} cannot be computed: look at the units; a result cannot be negative", a.String()+" "+operator+" "+b.String()))
	}
	return n
}

// scale returns value*factor/divisor without overflow in between. The result is negative if it does not fit into an
// int64, if value is negative, or if divisor is 0.
func scale(value, factor, divisor int64) int64 {
	high, low := bits.Mul64(uint64(value), uint64(factor))
	if value < 0 || high >= uint64(divisor) {
		return -1
	}
	result, _ := bits.Div64(high, low, uint64(divisor))
	return int64(result)
}

package live

import (
	"fmt"
	"testing"
)

func at(date string) func() string { return func() string { return date } }

func TestResultsBelongToMembersAndToTheirRoom(t *testing.T) {
	kept := storage{}
	a := Archive{Storage: kept}
	first := Result{Run: 1, Number: 1, Question: "Who\tleads?\n", Answers: []Answer{{ben, "Ben", "yes"}, {cleo, "ada", "no"}}}
	second := Result{Run: 2, Number: 1, RightAnswer: "no", Answers: []Answer{{4, "Bob", "no"}, {ben, "Bob", "yes"}, {5, "Bob (2)", ""}}}
	a.Record("abc", RunNews{Number: 2, Total: 1, Results: []Result{second}}, at("2027-01-05 10:15"))
	a.Record("abc", RunNews{Number: 1, Total: 1, Results: []Result{first}}, at("2027-01-06 10:15"))
	first.RightAnswer = "yes"
	a.Record("abc", RunNews{Number: 1, Total: 1, Results: []Result{first}}, at("2027-01-07 10:15"))

	later := Archive{Storage: kept}
	class := later.Class("abc")
	expect(t, "the students", fmt.Sprint(class.Results.Students()), "[{3 ada {0 1}} {2 Bob {1 2}} {5 Bob (2) {0 1}} {4 Bob (3) {1 1}}]")
	expect(t, "the first question", class.Results[0].Question, "Who leads? ")
	expect(t, "the date", class.Date, "2027-01-05 10:15")
	expect(t, "the results of another room", len(later.Class("ab").Results), 0)
}

func TestNothingIsDroppedToMakeSpace(t *testing.T) {
	kept := storage{}
	a := Archive{Storage: kept}
	var many []Result
	for n := range uint32(600) {
		many = append(many, Result{Run: 1, Number: n + 1})
	}
	a.Record("first", RunNews{Number: 1, Total: len(many), Results: many}, at("2026"))
	for n := range 100 {
		a.Record(fmt.Sprint("room", n), RunNews{Number: 1, Total: 1, Results: many[:1]}, at("2027"))
	}

	list := (&Archive{Storage: kept}).List("")
	expect(t, "the classes", len(list), 101)
	expect(t, "the questions of the oldest", len(list[100].Results), 600)
}

func TestTwoTabsKeepEachOthersResults(t *testing.T) {
	kept := storage{}
	one, two := Archive{Storage: kept}, Archive{Storage: kept}
	one.Class("abc")
	two.Class("abc")
	two.List("abc")

	one.Record("abc", RunNews{Number: 1, Total: 1, Results: []Result{{Run: 1, Number: 1, RightAnswer: "N1"}}}, at("2027-01"))
	one.Record("def", RunNews{Number: 1, Total: 1, Results: []Result{{Run: 1, Number: 1}}}, at("2027-02"))
	two.Record("xyz", RunNews{Number: 1, Total: 1, Results: []Result{{Run: 1, Number: 1}}}, at("2027-03"))
	two.Record("abc", RunNews{Number: 1, Total: 2, Results: []Result{{Run: 1, Number: 1}, {Run: 1, Number: 2}}}, at("2027-04"))
	one.Record("abc", RunNews{Number: 2, Total: 1, Results: []Result{{Run: 2, Number: 1}}}, at("2027-05"))
	two.Delete("def")

	for _, a := range []*Archive{{Storage: kept}, &one} {
		got := ""
		for _, class := range a.List("") {
			got += fmt.Sprintln(class.RoomID, class.Date, class.Results)
		}
		expect(t, "the classes", got, "xyz 2027-03 [{1 1   [] false}]\nabc 2027-01 [{1 1  N1 [] false} {1 2   [] false} {2 1   [] false}]\n")
	}
}

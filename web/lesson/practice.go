package lesson

import (
	"slices"
	"strings"

	"parley/consensus/lab/practice/problem"
	"parley/web/texts"
)

const (
	// PracticePath is the address of the list of skills. Each topic is one level below it.
	PracticePath = "practice"
	// EndingTopic ends the core. It has no cases, and sums up all skills.
	EndingTopic = "core"
	// ComparisonPath is the address of the table that compares Raft with Paxos.
	ComparisonPath = CoursePath + "/raft-and-paxos"
	// StepFragment, followed by the ID of a step, is the fragment of an address that opens a lesson at that step.
	StepFragment = "step="
)

// ProblemKinds places each kind of problem in the course.
var ProblemKinds = [...]struct {
	Name  string                 // in the keys of its texts
	Topic string                 // the topic that has only this kind
	Part  string                 // one of CoreParts
	Steps [problem.Levels]string // where each case is taught: a lesson, and the ID of a step
}{
	problem.Read:     {"read", "reads", "why", [...]string{"consistent after", "consistent during", "consistent again"}},
	problem.Election: {"election", "elections", "raft", [...]string{"majority rule", "repair newer", "repair leads"}},
	problem.Append:   {"append", "append-entries", "raft", [...]string{"repair check", "repair extra", "repair late"}},
	problem.Loss:     {"loss", "lost-entries", "raft", [...]string{"three-of-five why", "three-of-five why", "three-of-five blocked"}},
	problem.Chosen:   {"chosen", "chosen-values", "paxos", [...]string{"paxos-one-value chosen", "highest-ballot across", "highest-ballot across"}},
	problem.Proposal: {"proposal", "proposals", "paxos", [...]string{"highest-ballot free", "highest-ballot highest", "highest-ballot round"}},
	problem.Takeover: {"takeover", "new-leader", "paxos", [...]string{"paxos-log slots", "paxos-log fill", "paxos-log rivals"}},
}

// TaughtIn returns the lesson that teaches a case, and the ID of the step.
func TaughtIn(c problem.Case) (name, step string) {
	name, step, _ = strings.Cut(ProblemKinds[c.Kind].Steps[c.Level], " ")
	return name, step
}

// PracticeTopic is a page of generated problems.
type PracticeTopic struct {
	Name    string
	Cases   []problem.Case // from easy to hard
	IsSkill bool           // it has the cases of one kind; any other topic is a stop in the course
}

// Title returns the heading of the topic's page.
func (t PracticeTopic) Title(lang *texts.Language) string {
	return lang.Or("practice.topic."+t.Name, lang.Get("practice.title"))
}

// TopicAfter returns the name of the topic with the easiest cases that a lesson teaches. Most lessons have no such topic.
func TopicAfter(lesson string) string { return "after-" + lesson }

// PracticeTopics returns all topics by name: one for each skill, one for each of CoreParts, those that follow a lesson,
// and EndingTopic.
func PracticeTopics() map[string]PracticeTopic {
	topics := map[string]PracticeTopic{EndingTopic: {Name: EndingTopic}}
	for level := range problem.Levels {
		for _, k := range problem.Kinds {
			c, kind := k.Cases()[level], ProblemKinds[k]
			names := []string{kind.Topic}
			if !c.IsOptional() {
				names = append(names, kind.Part)
			}
			if name, _ := TaughtIn(c); level == 0 {
				names = append(names, TopicAfter(name))
			}
			for _, name := range names {
				topics[name] = PracticeTopic{name, append(topics[name].Cases, c), name == kind.Topic}
			}
		}
	}
	return topics
}

// Kinds returns the skills to which the topic's cases belong.
func (t PracticeTopic) Kinds() (kinds []problem.Kind) {
	for _, c := range t.Cases {
		if !slices.Contains(kinds, c.Kind) {
			kinds = append(kinds, c.Kind)
		}
	}
	return kinds
}

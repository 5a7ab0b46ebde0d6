package frame

import "parley/consensus"

// QuestionsMax is the largest number of questions that a room asks at once.
const QuestionsMax = 16

// AnswerTime is the longest time in milliseconds for which a room waits for answers.
const AnswerTime = 20_000

// Questions of a live room. The room derives them from the run, so nobody has to write any.
type (
	// Choose answers a question. Choice 0 means that the World need not wait for this member, at this question or at
	// later ones. The relay answers with Questions or Refused.
	Choose struct {
		Question uint32
		Choice   Choice
	}
	// Questions are the questions that the room asks now, or has asked last. Every member gets them
	// after each change. While a question is open, members see no answers but their own (Hidden).
	Questions struct {
		Asking  Asking
		Left    uint32 // milliseconds for which the World still waits for answers, at most AnswerTime; 0: it does not wait
		List    []Question
		Traitor bool // the member who gets this frame is the traitor of the Game
	}
	// Question is a question about the run.
	Question struct {
		Number  uint32 // from 1 in each run
		Kind    QuestionKind
		Node    consensus.NodeID // ToNode: who is asked; WillSurvive: the leader that crashed
		Message uint32           // ToNode: the send number of the request
		Term    consensus.Term   // WhoLeads: the term that the election is about
		Index   consensus.Index  // WillSurvive: the index of the write; OfLesson: the step
		Client  consensus.NodeID // WillSurvive: the client of the write
		Seq     uint32           // WillSurvive: the number of the client's request
		Open    bool             // the room still accepts answers
		Right   Choice           // the right answer, as the run has shown it; 0: not known yet
		Given   []Given
	}
	// Given is the answer of a member.
	Given struct {
		Member uint32
		Choice Choice
	}
)

// Asking says how a room asks its members questions. Each level includes those before it.
type Asking uint8

// The levels.
const (
	AsksNever Asking = iota // it asks nothing
	AsksOn                  // it asks, and the World does not wait
	AsksWaits               // the World waits for the answers, for AnswerTime at most
	AsksObeys               // it waits, and a node answers as its member says, even if that is a lie
)

// QuestionKind is what a question is about.
type QuestionKind uint8

// The kinds of questions.
const (
	// ToNode asks the member who runs Node whether that node says yes to a request of another node.
	ToNode QuestionKind = iota + 1
	// WhoLeads asks all members without a node who wins the election.
	WhoLeads
	// WillSurvive asks all members without a node whether the next leader will have the last write of the crashed one.
	WillSurvive
	// OfLesson asks everybody the question of step Index, from 1, of the room's lesson. A Choice is the number of one of
	// its answers, from 1. Only the pages know which answer is right.
	OfLesson
	// WhoLies asks everybody which node is the traitor of the Game.
	WhoLies
)

// Choice is an answer: a node, or one of the following.
type Choice uint8

// Answers that are not nodes.
const (
	Yes    Choice = 0xf0 + iota
	No            // for WhoLeads, it means that no node wins
	Moot          // only in Question.Right: the run will never show the answer
	Hidden        // only in Given: the answer of another member, which is shown when the question is closed
)

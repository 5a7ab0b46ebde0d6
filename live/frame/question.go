package frame

import "parley/consensus"

// QuestionsMax is the largest number of questions that a room asks at once.
const QuestionsMax = 16

// AnswerMillisMax is the longest time for which a room waits for answers.
const AnswerMillisMax = 20_000

// ReadingMillisMax is the longest time for which a playing room pauses so that its members can read a text of the lesson.
const ReadingMillisMax = 60_000

// LessonWait is why the World of a room waits for its lesson.
type LessonWait uint8

// The reasons.
const (
	NoLessonWait    LessonWait = iota
	WaitsForPage               // a step is due, and the page of an owner has to ask or show it (ExpectStep)
	WaitsForReaders            // the members read the text of a step (ShowStep); Play and Step end the wait
	WaitsForOwner              // like WaitsForPage, but no such page is connected, or none has responded; this wait has no deadline
)

// Questions of a live room. The room derives them from the run, or takes them from its lesson.
type (
	// Choose answers a question. The relay answers with Questions or Refused.
	Choose struct {
		QuestionNumber uint32
		Choice         Choice
	}
	// Questions are the questions that the room asks now, or has asked last. Every member gets them
	// after each change. While a question is open, members see no answers but their own (Hidden).
	// Guests get 0 in place of the numbers of other members and of all who have missed a question. The answer that
	// another member gave for a node is not among them.
	Questions struct {
		Mode       QuestionMode
		MillisLeft uint32 // how long the World still waits for the answers (of this member, if excused), at most AnswerMillisMax; 0: it does not wait
		List       []Question
		LessonStep uint32 // the last step of the lesson that was shown, from 1; 0: none
		LessonWait LessonWait
	}
	// Question is a question about the run. Kind decides which fields are set. The relay stores it with package gob, so
	// its field names must not change.
	Question struct {
		Number  uint32 // from 1 in each run
		Kind    QuestionKind
		Node    consensus.NodeID // QuestionWillAccept: the receiver of the request; QuestionWillSurvive: the crashed leader
		Message uint32           // QuestionWillAccept: the send number of the request
		Term    consensus.Term   // QuestionWhoLeads: the term that the election is about
		Index   consensus.Index  // QuestionWillSurvive: the index of the write; QuestionFromLesson: the step
		Client  consensus.NodeID // QuestionWillSurvive: the client of the write
		Seq     uint32           // QuestionWillSurvive: the number of the client's request
		Open    bool             // the room still accepts answers
		Right   Choice           // the correct answer, as the run has shown it, or NotKnownYet
		Given   []MemberAnswer   // the answers so far
		Missed  []uint32         // the members who were reachable for their whole countdown and gave no answer; set when it closes
	}
	// MemberAnswer is the answer of one member to a Question.
	MemberAnswer struct {
		Member uint32
		Choice Choice
	}
	// ClosedQuestions are closed questions of the room's run that somebody has answered or missed. The page merges them
	// by Run and Number: a later copy replaces an earlier one. A tab gets all of them when it joins, reconnects or
	// becomes an owner's, also those of a run that could not be replayed (Room.Restarted).
	// After that it gets each one when it closes or changes.
	//
	// Only owners get them.
	ClosedQuestions struct {
		Run     uint32 // as Room.RunNumber
		List    []Question
		Names   []MemberName // everybody who occurs in List, including members who are gone
		Dropped uint32       // how many closed questions of this run the room has dropped, because it keeps only so many
	}
	// MemberName is the name of a present or former member.
	MemberName struct {
		Member uint32
		Name   string
	}
)

// QuestionMode is how a room asks its members questions. Each mode includes those before it.
type QuestionMode uint8

// The modes.
const (
	AsksNever             QuestionMode = iota // the room asks no questions
	AsksWithoutWaiting                        // the World keeps running while a question is open
	AsksAndWaits                              // the World waits for the answers, for AnswerMillisMax at most
	AsksAndAppliesAnswers                     // a node also replies as its member chose, even if that is a lie
)

// QuestionKind is what a question is about.
type QuestionKind uint8

// The kinds of questions.
const (
	// QuestionWillAccept asks whether Node will accept a request of another node. It goes to the member who runs Node.
	QuestionWillAccept QuestionKind = iota + 1
	// QuestionWhoLeads asks who will win the election. It goes to the members that run no node.
	QuestionWhoLeads
	// QuestionWillSurvive asks whether the next leader will have the last write of the crashed one. It goes to the
	// members that run no node.
	QuestionWillSurvive
	// QuestionFromLesson asks everybody the question of step Index, from 1, of the room's lesson. Only the pages know
	// which answer is right.
	QuestionFromLesson
)

// Choice is an answer. For QuestionWhoLeads it is the ID of a node. For QuestionFromLesson it is the number of one of
// the lesson's answers, from 1. Otherwise it is one of the constants below.
type Choice uint8

// The zero Choice is no answer. Its meaning depends on the field.
const (
	SkipQuestions Choice = 0 // in Choose: the World need not wait for this member, at this question or at later ones
	NotKnownYet   Choice = 0 // in Question.Right
)

// Answers that are neither nodes nor numbers.
const (
	Yes         Choice = 0xf0 + iota
	No                 // for QuestionWhoLeads, it means that no node wins
	Undecidable        // only in Question.Right: the run will never show the answer
	Hidden             // only in MemberAnswer: the answer of another member, which is shown when the question is closed
)

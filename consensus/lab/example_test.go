package lab_test

import (
	"fmt"
	"log"

	"parley/consensus/lab"
)

func ExampleRun() {
	v, err := lab.Run(`option local-reads on
		at 10ms timeout n1
		at 100ms partition n1
		at 1s request c1 via n2: set x 1
		at 2s request c1 via n1: get x`)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(v.Status(), v.BrokenNames())
	// Output: failed [Linearizability]
}

// Package simulation draws the life of a service at random, runs it on the shipped nodes and commands in virtual time, and
// compares the service with a model. README.md says how to use it and what it does not reach.
//
//	site      hosts, disks, clocks, the network and the terminal
//	model     what the service should hold and allow
//	history   steps as text, and how a failing run is shortened
//	search    many runs in processes of their own
//
// Steps run one after another. They overlap with what earlier ones have left running: faults, a crash that is about to happen,
// moves, transactions and the nodes' own work. Two rules keep the model exact:
//
//   - After a write with an unknown outcome a tenant has several possible contents, and writes no more until the faults have ended
//     and a read has decided.
//   - If a command fails under faults, the operator ends the faults and repeats it. Without faults, everything must succeed.
//
// An action ends early by a panic that Run recovers: step.need if it does not apply, world.fail if the service is wrong.
package simulation

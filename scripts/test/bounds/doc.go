// Package bounds tests that no tenant can take a node through any route, procedure or tool. It has only tests.
//
// The suite takes the routes from /openapi.json, the procedures from SHOW PROCEDURES and the tools from tools/list. A tenant on the plan
// free sends each the largest input of its shape that the node admits, from as many connections as its burst, and then leaves. The node
// must stay within its memory, stop working within a second, and bill most of its processor time.
//
//	rig_test.go         the node, the tenant's data, and the measurements
//	clocks_test.go      processor time, without that of the garbage collector
//	routes_test.go      the inputs of the routes; a tenant's route without one fails
//	generated_test.go   the inputs of procedures and tools, from their signatures and schemas
//	data_test.go        small requests about large data
//	names_test.go       all clauses, functions, procedures, tools and routes on data with long names
//	memory_test.go      the estimates of the memory's tools, compared with the heap
//	storing_test.go     writes that take longer to store than to evaluate
//	bolt_test.go        the messages of Bolt that carry values
//	proportion_test.go  costs that must grow in proportion
//
// "go test" runs a few inputs of each kind in a small size, and checks that none is missing. ".ci/long models" runs all.
package bounds

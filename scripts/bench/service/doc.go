// Package service is the workload of a service with many customers of one application, a shop. The tenants differ in size and
// in traffic, most are idle, and some write while others read.
//
// shop.go has the application's data and statements, and population.go the tenants and the order of their requests. Everything
// follows from the number of tenants, so that two releases get the same requests.
//
// It does not know how a request is sent or measured.
package service

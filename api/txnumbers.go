package api

import "github.com/hivellm/nexus/api/query/transaction"

// TxNumbers returns the numbers by which Neo4j's HTTP interfaces name open transactions.
func (s *Service) TxNumbers() *transaction.Numbers { return s.txNumbers }

package api

import "github.com/hivellm/nexus/api/internal/txnumber"

// TxNumbers returns the numbers by which Neo4j's HTTP interfaces name open transactions.
func (s *Service) TxNumbers() *txnumber.Directory { return s.txNumbers }

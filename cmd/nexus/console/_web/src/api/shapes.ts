// The fields of the cluster's answers that the console reads (docs/HTTP.md). Optional ones are absent on older nodes.

export interface Counted {
  name: string;
  count: number;
}

export interface Definition {
  name: string;
  type: string;
  labelsOrTypes: string[];
  properties: string[];
  state?: string;
  populationPercent?: number;
}

export interface Schema {
  labels: Counted[];
  relationship_types: Counted[];
  property_keys: string[];
  indexes: Definition[];
  constraints: Definition[];
}

export interface Database {
  name: string;
  id?: string;
  created_at: string | null;
  nodes: number;
  relationships: number;
  bytes: number;
  expiry_paused?: boolean;
}

export type Limit = number | null;

export interface Quota {
  used: number;
  limit: Limit;
}

export interface Usage {
  tenant_id: string;
  plan: string;
  status: string;
  storage: { used_bytes: number; limit_bytes: Limit };
  nodes: Quota;
  relationships: Quota;
  databases: Quota;
  rate: { limit_per_second: Limit; burst: Limit };
  period: { requests_used: number; requests_limit: Limit; writes_used: number; writes_limit: Limit; resets_at: string };
}

export interface KeyRecord {
  key_id: string;
  name: string;
  allowed_functions: string[] | null;
  created_at: string | null;
  expires_at: string | null;
  revoked_at: string | null;
  grace_until?: string;
  databases?: string[];
  data_role?: string;
}

export interface AuditRecord {
  time: string;
  node: string;
  tenant_id: string | null;
  key_id: string | null;
  function: string;
  outcome: "ok" | "denied" | "failed";
  code?: string;
  object?: string;
  database?: string;
  rows?: number;
  duration_ms: number;
  request_id: string | null;
  action?: string;
  tenant_name?: string;
  changes?: AuditChange[];
}

export interface AuditChange {
  object: string;
  field: string;
  old?: unknown;
  new?: unknown;
}

export interface Member {
  id: string;
  name: string;
  http: string;
  state: string;
  role: string;
  behind: number;
  last_contact_ms: number | null;
  version: string;
  disk_free_bytes: number;
  resident_bytes: number;
  disk_total_bytes?: number;
  note?: string;
}

export interface Status {
  leader: string | null;
  term: number;
  commit_index: number;
  quorum: boolean;
  failures_tolerated: number;
  nodes: Member[];
  hivehub: { state: string; last_pull: string | null; outbox: number; breaker: string | null };
  condition?: "healthy" | "degraded" | "down";
  summary?: string;
  next?: string;
  backups?: Backups;
  cell?: string;
}

export interface Backups {
  target: string;
  archive: boolean;
  last_backup_at: string | null;
  last_backup_age_seconds: number | null;
  restorable_until: string | null;
  restorable_age_seconds: number | null;
  next_backup_at: string;
  error?: string;
}

export interface Cell {
  name: string;
  self: boolean;
  state: "open" | "draining";
  condition: string;
  next?: string;
  labels: string[];
  dedicated: boolean;
  capacity_bytes: number;
  stored_bytes: number;
  tenants: number;
  moving: number;
  version: string;
}

export interface CellList {
  cells: Cell[];
  home_error?: string;
}

export interface Move {
  cell: string;
  moving: boolean;
  to?: string;
  failed_attempts: number;
  failure?: string;
}

export interface Drain {
  state: string;
  held_by: string;
  requests_left: number;
  transactions_open: number;
  voters: number;
  failures_tolerated: number;
}

export interface Tenant {
  id: string;
  name: string;
  user_id: string | null;
  status: string;
  plan: string;
  limits: Record<string, Limit>;
  overrides?: Record<string, Limit>;
  cell?: string;
}

export interface TenantPlan {
  name: string;
  limits: Record<string, Limit>;
  default: boolean;
  tenants: number;
}

export interface PlanList {
  plans: TenantPlan[];
  unknown_plans?: { name: string }[];
  pending_tenants: number;
  missing_cells?: string[];
}

export interface RankedTenant extends Pick<Tenant, "id" | "name" | "status" | "plan"> {
  processor_ms: number;
  storage_bytes: number;
  nodes: number;
  month_requests: number;
  month_writes: number;
  /** The used part of each limit; null where there is none. */
  shares: Record<string, number | null>;
}

export interface Ranking {
  tenants: RankedTenant[];
  total: number;
  next: string | null;
  missing: string[];
}

export interface RunningQuery {
  id: string;
  node: string;
  tenant_id: string;
  function: string;
  database: string;
  fingerprint: string;
  state: string;
  elapsed_ms: number;
  rows: number;
  memory_bytes: number;
}

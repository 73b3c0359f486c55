package files

// Op is the kind of a call.
type Op string

// The kinds of calls.
const (
	Open      Op = "open"
	Create    Op = "create" // opens a file, and creates it if it does not exist
	Read      Op = "read"
	Write     Op = "write"
	Allocate  Op = "allocate"
	Truncate  Op = "truncate"
	Sync      Op = "sync"       // of a file, its mapping, or a directory
	WriteBack Op = "write-back" // begins what Sync waits for, and promises nothing
	Map       Op = "map"
	Close     Op = "close"
	Update    Op = "update" // a transaction of a library that writes and syncs its own file
	Rename    Op = "rename"
	Link      Op = "link"
	Remove    Op = "remove"
	RemoveAll Op = "remove-all"
	Mkdir     Op = "mkdir" // with the parents
	List      Op = "list"
	Stat      Op = "stat"
	Measure   Op = "measure" // the free space
)

// Call describes a call to the file system.
type Call struct {
	Op Op
	// Path is the name at the time of the call, or with which the file was opened. To is the new name of a Rename or a Link.
	Path, To string
	// Descriptor is that of the open file; 0 for a call by name.
	Descriptor uintptr
	// Offset and SizeBytes are the range of a Write or an Allocate. A Truncate has the new size in Offset. SizeBytes of a Read is
	// the amount, and of a Sync what may have to be written.
	Offset, SizeBytes int64
	// Space receives the result of a Measure, which an interceptor may change.
	Space *Space
}

// Space is how many bytes a process may still write to a disk, and that plus what is in use.
type Space struct{ FreeBytes, TotalBytes uint64 }

// Interceptor stands between a call and the file system. It performs the call with run, or returns an error instead. It may
// repeat a call that has failed, except for a Sync. It must be safe for concurrent use.
type Interceptor func(call Call, run func() error) error

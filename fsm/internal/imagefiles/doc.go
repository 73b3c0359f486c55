// Package imagefiles keeps the two files from which a database loads quickly: the image of one version, and a journal of the writes
// since. Package fsm decides when they are written and removed.
//
// Neither file is synced, and a crash sets the store back to its last flush. So after a start the files may be behind the store,
// ahead of it, or torn, and Apply repeats writes that the journal has. Stamps decide all these cases:
//
//   - The journal is a chain: each entry begins at the stamp with which the one before it, or the image, ends.
//   - A write that is not after the end of the chain is a repetition, and is ignored.
//   - A write that leaves a gap removes both files.
//   - A load follows the chain up to the store's stamp, and counts only if it arrives at the store's digest.
//
// An example: the image has stamp 5, and the journal 6, 7 and half of 8 when the node is killed. The store comes back at 6. The
// half entry is cut off. Apply repeats 7, which is ignored, and 8, which is appended.
//
// The files are named TENANT-DATABASE.vLEVEL.image and TENANT-DATABASE.vLEVEL.journal, where LEVEL is the highest feature
// level of the program. The files of another release are removed. Each block of 128 KiB and each journal entry is checked
// before it is used. An entry begins with eight little-endian 64-bit words: the checksum, the length, the two stamps, and
// the numbers of operations and strings. The strings and the operations follow (docs/specs/operations.md).
package imagefiles

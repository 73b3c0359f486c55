package inmemory

// This file declares how vector and full-text indexes write themselves into the image of a version, and read themselves back.
// The package graph implements both sides, and keeps their errors.

// ImageWriter writes an image. After an error it drops what it gets.
type ImageWriter interface {
	Number(uint64)
	Bytes([]byte)
	// Sized writes the length and then the bytes.
	Sized([]byte)
	// Failed reports an error, so that long work can end early.
	Failed() bool
}

// ImageReader reads exactly what an ImageWriter wrote. After an error it returns zeros and fills nothing, and the result is dropped.
type ImageReader interface {
	Number() uint64
	// Size is Number for a length.
	Size() int
	// Fill reads into memory of the caller, and returns that.
	Fill([]byte) []byte
}

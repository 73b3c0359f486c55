// Package lexicon knows which English words are used alike: "bunny" and "rabbit", "headache" and "migraine".
//
// english.bin has a direction for each of some 30 000 stems: the signs of a word vector, so that the angle between two words
// is a count of bits. It is read in place. scripts/gen/lexicon writes it, from the sources that CREDITS names.
//
// It must never know a memory or a graph.
package lexicon

package tablefile

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

var errEncrypted = errors.New("it is encrypted: save it without encryption")

func openParquet(in io.ReaderAt, size int64) (*parquet.File, error) {
	file, err := parquet.OpenFile(in, size, parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true), checkedCodecs())
	switch {
	case err == nil:
		return file, checkReadable(in, file.Metadata())
	case strings.Contains(err.Error(), "DecryptionConfig"): // the library has no value for this error
		return nil, errEncrypted
	}
	return nil, err
}

// checkReadable refuses what the library would misread, or fail on without saying why.
func checkReadable(in io.ReaderAt, file *format.FileMetaData) error {
	if file.EncryptionAlgorithm.Value != nil {
		return errEncrypted
	}
	for _, element := range file.Schema {
		if typ := element.Type; typ.Valid && (typ.V < format.Boolean || typ.V > format.FixedLenByteArray) {
			return fmt.Errorf("it is damaged: the column %.80s has no type of Parquet", element.Name)
		}
	}
	for _, group := range file.RowGroups {
		for i, chunk := range group.Columns {
			switch first := file.RowGroups[0].Columns[i].MetaData.Codec; {
			case chunk.FilePath != "":
				return fmt.Errorf("it only describes other files, such as %.80s: import those", chunk.FilePath)
			case chunk.MetaData.Codec != first:
				return fmt.Errorf("the column %s is compressed with both %s and %s: write the file again", strings.Join(chunk.MetaData.PathInSchema, "."), first, chunk.MetaData.Codec)
			}
			if err := checkPages(in, &chunk.MetaData); err != nil {
				return fmt.Errorf("it is damaged: the column %.80s %w", strings.Join(chunk.MetaData.PathInSchema, "."), err)
			}
		}
	}
	return nil
}

// checkPages verifies that the pages of a column chunk lie within it, and their checksums. The library skips that of a dictionary.
func checkPages(in io.ReaderAt, chunk *format.ColumnMetaData) error {
	pages := bufio.NewReader(io.NewSectionReader(in, cmp.Or(chunk.DictionaryPageOffset, chunk.DataPageOffset), chunk.TotalCompressedSize))
	headers := thrift.NewDecoder(new(thrift.CompactProtocol).NewReader(pages))
	for values := int64(0); values < chunk.NumValues; {
		if _, err := pages.Peek(1); err == io.EOF {
			return fmt.Errorf("has %d of its %d values", values, chunk.NumValues)
		}
		var header format.PageHeader
		if err := headers.Decode(&header); err != nil {
			return fmt.Errorf("has a page whose header cannot be read: %w", err)
		}
		sum := crc32.NewIEEE()
		switch _, err := io.CopyN(sum, pages, int64(header.CompressedPageSize)); {
		case err == io.EOF:
			return errors.New("is longer than the footer says: write the file again")
		case err != nil:
			return fmt.Errorf("cannot be read: %w", err)
		case header.CRC != 0 && uint32(header.CRC) != sum.Sum32():
			return errors.New("has a page with a wrong checksum")
		}
		values += int64(header.DataPageHeader.V.NumValues) + int64(header.DataPageHeaderV2.V.NumValues)
	}
	return nil
}

// maxPageBytes bounds what a compressed page declares to expand to. Most writers aim at 1 MiB, but some write a page for a row group.
const maxPageBytes = 1 << 30

// checkedCodec leaves its result in the buffer that it is given: the library reads that buffer even if the codec returns another.
type checkedCodec struct{ compress.Codec }

// Decode implements compress.Codec.
func (c checkedCodec) Decode(page, packed []byte) ([]byte, error) {
	if len(page) > maxPageBytes {
		return nil, fmt.Errorf("a page has more than %d MiB", maxPageBytes>>20)
	}
	if len(packed) == 0 { // a page of nulls
		return page[:0], nil
	}
	decoded, err := c.Codec.Decode(page, packed)
	if err != nil || len(decoded) > len(page) {
		return decoded, err
	}
	return page[:copy(page, decoded)], nil
}

func checkedCodecs() parquet.FileOption {
	var codecs []compress.Codec
	for _, code := range []format.CompressionCodec{format.Snappy, format.Gzip, format.Brotli, format.Lz4, format.Zstd, format.Lz4Raw} {
		codecs = append(codecs, checkedCodec{parquet.LookupCompressionCodec(code)})
	}
	return parquet.FileCompressionCodecs(codecs...)
}

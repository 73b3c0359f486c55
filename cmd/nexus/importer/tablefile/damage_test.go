package tablefile

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// splitFooter returns the pages of a Parquet file, and its footer.
func splitFooter(t *testing.T, file []byte) (pages []byte, footer *format.FileMetaData) {
	end, footer := len(file)-8, new(format.FileMetaData)
	start := end - int(binary.LittleEndian.Uint32(file[end:]))
	check(t, thrift.Unmarshal(new(thrift.CompactProtocol), file[start:end], footer))
	return file[:start], footer
}

func TestParquet_RefusesWhatContradictsItsFooter(t *testing.T) {
	type chunk = format.ColumnMetaData
	for want, change := range map[string]func(*format.FileMetaData, *chunk){
		"outside the bounds":    func(_ *format.FileMetaData, c *chunk) { c.Statistics.MaxValue = c.Statistics.MinValue },
		"its statistics say 3":  func(_ *format.FileMetaData, c *chunk) { c.Statistics.NullCount = 3 },
		"of its 1001 values":    func(_ *format.FileMetaData, c *chunk) { c.NumValues++ },
		"of its 1001 rows":      func(f *format.FileMetaData, _ *chunk) { f.NumRows++ },
		"amount is longer than": func(_ *format.FileMetaData, c *chunk) { c.TotalCompressedSize -= 10 },
		"no type of Parquet":    func(f *format.FileMetaData, _ *chunk) { f.Schema[1].Type.V = -7 },
		"describes other files": func(f *format.FileMetaData, _ *chunk) { f.RowGroups[0].Columns[0].FilePath = "part-0" },
		"it is encrypted":       func(f *format.FileMetaData, _ *chunk) { f.EncryptionAlgorithm.Value = new(format.AesGcmV1) },
	} {
		pages, footer := splitFooter(t, contentOf(t, "testdata/pandas-lz4.parquet"))
		change(footer, &footer.RowGroups[0].Columns[0].MetaData)
		encoded, err := thrift.Marshal(new(thrift.CompactProtocol), footer)
		check(t, err)
		if footer.EncryptionAlgorithm.Value != nil {
			encoded = append(encoded, make([]byte, 28)...) // the signature
		}
		_, err = decode(t, slices.Concat(pages, binary.LittleEndian.AppendUint32(encoded, uint32(len(encoded))), []byte("PAR1")))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestParquet_VerifiesTheChecksumOfEachPage(t *testing.T) {
	file := contentOf(t, "testdata/encodings--none-v2.parquet")
	_, footer := splitFooter(t, file)
	for _, column := range footer.RowGroups[0].Columns {
		c := column.MetaData
		ends := []int64{c.DataPageOffset + c.TotalCompressedSize}
		if c.DictionaryPageOffset > 0 {
			ends = []int64{c.DataPageOffset, c.DictionaryPageOffset + c.TotalCompressedSize}
		}
		for _, end := range ends {
			damaged := slices.Clone(file)
			damaged[end-1] ^= 1
			if _, err := decode(t, damaged); err == nil || !strings.Contains(err.Error(), "checksum") {
				t.Errorf("%s, byte %d: got %v", c.PathInSchema, end-1, err)
			}
		}
	}
}

// FuzzWorkbook changes the XML within the archive, whose checksums would otherwise stop nearly every input.
func FuzzWorkbook(f *testing.F) {
	names := []string{"xl/worksheets/sheet1.xml", "xl/styles.xml", "xl/sharedStrings.xml", "xl/workbook.xml", "xl/_rels/workbook.xml.rels"}
	seed, err := zip.OpenReader("testdata/xlsxwriter.xlsx")
	check(f, err)
	defer seed.Close()
	parts := make([][]byte, len(names))
	for i, name := range names {
		parts[i], err = fs.ReadFile(seed, name)
		check(f, err)
		f.Add(uint(i), parts[i])
	}
	f.Add(uint(0), []byte(`<w><sheetData><row><c t="d"><v>2024-01-02</v></c></row><row><c r="C2" t="inlineStr"><is><t>_x000D_</t></is></c></row></sheetData>`+
		`<mergeCells><mergeCell ref="A1:B2"/></mergeCells></w>`))
	f.Add(uint(1), []byte(`<s><numFmts><numFmt numFmtId="9" formatCode='[>1]"a"0\-#.00;0'/></numFmts><cellXfs><xf/><xf numFmtId="9"/></cellXfs></s>`))
	f.Fuzz(func(t *testing.T, changed uint, content []byte) {
		var file bytes.Buffer
		archive, parts := zip.NewWriter(&file), slices.Clone(parts)
		parts[changed%uint(len(parts))] = content
		for i, name := range names {
			part, err := archive.CreateHeader(&zip.FileHeader{Name: name})
			check(t, err)
			_, err = part.Write(parts[i])
			check(t, err)
		}
		check(t, archive.Close())
		_, _ = decode(t, file.Bytes()) // which fails the test if rows that were accepted cannot be read
	})
}

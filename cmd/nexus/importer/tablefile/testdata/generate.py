"""usage: generate.py DIR [ROWS]   writes files with other programs, and what other programs read from them
       generate.py --read DIR   only reads the Parquet files that are there

Needs pyarrow, pandas, fastparquet, duckdb, openpyxl, xlsxwriter and LibreOffice. NAME.want.gz has a line of JSON for each row
of NAME.* and of NAME--*, or only the word "refused". NEXUS_TABLES=DIR makes the tests compare another directory.
"""
import csv, datetime as dt, decimal, gzip, json, pathlib, random, shutil, struct, subprocess, sys, tempfile, uuid

import duckdb, openpyxl, pandas as pd, pyarrow as pa, pyarrow.parquet as pq, xlsxwriter

NANOS = {"s": 10**9, "ms": 10**6, "us": 10**3, "ns": 1}
EPOCH, MICROSECOND = dt.datetime(1970, 1, 1), dt.timedelta(microseconds=1)


def plain(v):
    """Returns a value of Python as TYPE:TEXT; times are nanoseconds."""
    match v:
        case None: return None
        case bool(): return f"boolean:{str(v).lower()}"
        case int() if v < 2**63: return f"long:{v}"
        case int() | decimal.Decimal(): return f"decimal:{v}"
        case float(): return "double:" + ("NaN" if v != v else struct.pack(">d", v).hex())
        case bytes(): return "bytes:" + v.hex()
        case dt.datetime(): return f"localdatetime:{(v - EPOCH) // MICROSECOND * 1000}"
        case dt.time(): return f"localtime:{(dt.datetime.combine(EPOCH, v) - EPOCH) // MICROSECOND * 1000}"
        case dt.timedelta(): return f"duration:0:0:{v // MICROSECOND * 1000}"
    return f"string:{v}"


def arrow(s):
    t, types = s.type, pa.types
    if not s.is_valid: return None
    if getattr(t, "extension_name", "") == "pandas.period": return plain(pd.Period(ordinal=s.value.as_py(), freq=t.freq))
    if types.is_dictionary(t) or getattr(t, "extension_name", "") == "pandas.interval": return arrow(s.value)
    if types.is_struct(t): return {name: arrow(s[name]) for name in s}
    if types.is_nested(t): return [arrow(item) for item in s.values]
    if types.is_timestamp(t): return f"{'' if t.tz else 'local'}datetime:{s.value * NANOS[t.unit]}"
    if types.is_time(t): return f"localtime:{s.value * NANOS[t.unit]}"
    if types.is_duration(t): return f"duration:0:0:{s.value * NANOS[t.unit]}"
    if types.is_date(t): return f"date:{s.cast(pa.date32()).value}"
    if types.is_uint64(t): return f"decimal:{s}"
    return plain(s.as_py())


def want(path, rows):
    text = "".join(json.dumps(row) + "\n" for row in rows)
    path.with_name(path.stem.split("--")[0] + ".want.gz").write_bytes(gzip.compress(text.encode(), mtime=0))


def read_parquet(path, **columns):
    """Reads with pyarrow. columns are those that only their writer reads."""
    table = pq.ParquetFile(path, page_checksum_verification=True).read()
    cells = {name: [arrow(s) for s in table[name]] for name in table.column_names if name not in columns} | columns
    want(path, (dict(zip(cells, row)) for row in zip(*cells.values())))


def encodings(out, rows):
    r = random.Random(1)
    numeric, text = ["DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"], ["DELTA_LENGTH_BYTE_ARRAY", "DELTA_BYTE_ARRAY"]
    columns, chosen = {}, {}
    for name, typ, draw, others in [
        ("bool", pa.bool_(), lambda: r.random() < 0.5, ["RLE"]),
        ("int", pa.int32(), lambda: r.randint(-2**31, 2**31 - 1) >> r.randrange(32), numeric),
        ("long", pa.int64(), lambda: r.randint(-2**63, 2**63 - 1) >> r.randrange(64), numeric),
        ("float", pa.float32(), r.random, numeric[1:]),
        ("double", pa.float64(), r.random, numeric[1:]),
        ("string", pa.string(), lambda: "é" * r.randrange(3) + r.randbytes(r.randrange(3)).hex(), text),
        ("fixed", pa.binary(3), lambda: r.randbytes(3), ["DELTA_BYTE_ARRAY", "BYTE_STREAM_SPLIT"]),
    ]:
        values = pa.array([None if r.random() < 0.2 else draw() for _ in range(rows)], typ)
        for encoding in ["DICTIONARY", "PLAIN", *others]:
            columns[f"{name} {encoding}"] = values
            if encoding != "DICTIONARY":
                chosen[f"{name} {encoding}"] = encoding
    for codec in ["none", "snappy", "gzip", "brotli", "lz4", "zstd"]:
        for version in "12":
            path = out / f"encodings--{codec}-v{version}.parquet"
            pq.write_table(pa.table(columns), path, compression=codec, data_page_version=version + ".0", column_encoding=chosen, store_schema=False,
                           use_dictionary=[c for c in columns if c not in chosen], row_group_size=max(100, rows // 3), write_page_checksum=version == "2")
    read_parquet(path)


def logical_types(out):
    D = decimal.Decimal
    columns = [([0, 2**n - 1, None], f"uint{n}") for n in (8, 16, 32, 64)] + [([-2**(n - 1), 1, None], f"int{n}") for n in (8, 16, 32, 64)]
    columns += [([-1, 1700000001, None], t) for u in NANOS for t in (pa.timestamp(u), pa.timestamp(u, "Asia/Tokyo"), pa.duration(u))]
    columns += [([0, 86399, None], t) for t in ("time32[s]", "time32[ms]", "time64[us]", "time64[ns]", "date32")]
    columns += [([-0.0, float("nan"), 1.5], t) for t in ("float16", "float32", "float64")]
    columns += [([D("-1.25"), D("9" * (p - 2) + ".01"), None], pa.decimal256(p, 2)) for p in (5, 12, 30, 50)]
    columns += [
        ([None] * 3, pa.null()), ([b"\xff", b"", None], pa.large_binary()), (["b", "a", None], pa.dictionary(pa.int8(), pa.string())),
        ([uuid.UUID(int=7).bytes, None, None], pa.uuid()), (["{}", "[1]", None], pa.json_()), ([1, 0, None], pa.bool8()),
        ([[1, None], [], None], pa.list_(pa.duration("ms"))), ([[[1], [], None], [[2, 3]], None], pa.list_(pa.list_(pa.int8()))),
        ([[1, 2]] * 3, pa.list_(pa.float32(), 2)), ([[("k", 5)], [], None], pa.map_(pa.string(), pa.duration("s"))),
        ([{"a": [1]}, {"a": None}, None], pa.struct({"a": pa.list_(pa.int8())})), ([[{"a": 1}], [None], None], pa.list_(pa.struct({"a": pa.int8()}))),
    ]
    table = pa.table({str(t): pa.array(values, t) for values, t in columns})
    old = dict(use_deprecated_int96_timestamps=True, store_decimal_as_integer=True, use_compliant_nested_type=False, data_page_version="2.0")
    for name, options in {"types": {}, "types-old": old}.items():
        pq.write_table(table, out / f"{name}.parquet", **options)
        read_parquet(out / f"{name}.parquet")


def frames(out, rows):
    # The page is large, and packs badly: for such a one the LZ4 codec of parquet-go 0.32 took another buffer.
    pd.DataFrame({"amount": [1.5 * i for i in range(1000)]}).to_parquet(out / "pandas-lz4.parquet", compression="lz4")
    read_parquet(out / "pandas-lz4.parquet")
    frame = pd.DataFrame({"took": pd.to_timedelta(range(-2, rows - 2), unit="h").as_unit("ns"), "at": pd.date_range("2024-01-01", periods=rows, freq="h"),
                          "kind": pd.Categorical(["bca"[i % 3] for i in range(rows)], pd.Index(list("zcba"), object)), "n": pd.array([i or None for i in range(rows)])},
                         index=pd.RangeIndex(100, 100 - 3 * rows, -3, name="id"))
    for codec in ["snappy", "lz4"]:
        frame.to_parquet(path := out / f"fastparquet--{codec}.parquet", engine="fastparquet", compression=codec, row_group_offsets=rows // 2)
    read_parquet(path, id=[plain(i) for i in frame.index], took=[plain(t.to_pytimedelta()) for t in frame.took])
    frame = frame[:6].assign(**{f: pd.PeriodIndex.from_ordinals([-5, -1, 0, 1, 54, 700], freq=f) for f in "Y Y-JUN Q Q-MAR M 2M W W-WED D h min s".split()})
    frame.assign(bin=pd.interval_range(0, 6)).to_parquet(path := out / "pandas.parquet")
    read_parquet(path, id=[plain(i) for i in pd.read_parquet(path).index])


def duck(out, rows):
    query = f"""SELECT i, i::UINTEGER * 1000 u, nullif(i % 3, 0) n, i / 7 x, (i / 4)::DECIMAL(9, 2) d, (-i)::DECIMAL(30, 3) wide, 'v' || i s, i % 2 = 0 b,
        md5(i::TEXT)::UUID id, 'a'::ENUM('z', 'a') e, DATE '1969-12-25' + i::INT "day", TIME '01:02:03.5' t, to_timestamp(i) "at", range(i % 3) l,
        {{'a': i}} o, MAP {{'k': i}} m, to_months(14) + to_days(i::INT) + to_milliseconds(1500) span FROM range({rows}) t(i)"""
    for codec, version in [("snappy", "V1"), ("lz4", "V1"), ("gzip", "V1"), ("zstd", "V2"), ("brotli", "V2"), ("uncompressed", "V2")]:
        path = out / f"duckdb--{codec}-{version.lower()}.parquet"
        duckdb.connect(config={"autoinstall_known_extensions": False}).sql(f"COPY ({query}) TO '{path}' (COMPRESSION '{codec}', PARQUET_VERSION {version})")
    read_parquet(path, span=[f"duration:14:{i}:1500000000" for i in range(rows)])


MASKED = [(1581, "00000"), (123456, "00000"), (0, "000"), (12345678, "000-00-0000"), (42, '"INV-"0000'), (3.1, "0.00"), (1.5, "00.00"),
          (612345678, r"0#\ ##\ ##\ ##\ ##"), (1581, r"\D\-00000"), (7, "[Red]000;-0")]
MASKED += [(n, r"[<=9999999]###\-####;\(###\)\ ###\-####") for n in (5551234, 2125551234)]
MOMENT = dt.datetime(2024, 2, 29, 13, 14, 15)
CELLS = [(v, "General") for v in ("007", " a\n<b> & é😀 ", True, False, -5, 0.1, 1e-20, 123456789012345)]
CELLS += [(1234.5, f) for f in ("0%", "0.00E+00", "#,##0.00 [$€-407]", '#,##0 "days"', "# ?/?", "[$CHF-807] #,##0.00")]
CELLS += [(MOMENT, f) for f in ("dd.mm.yyyy hh:mm", "m/d/yy h:mm AM/PM", "[$-40C]d mmmm yyyy", 'yyyy"年"m"月"d"日"', "mmm-yy")]
CELLS += [(MOMENT.date(), "yyyy-mm-dd"), (MOMENT.time(), "hh:mm:ss"), (dt.timedelta(hours=30), "[h]:mm"), (-0.25, "[h]:mm")]


def office(path, form, directory):
    subprocess.run(["soffice", f"-env:UserInstallation=file://{directory}/profile", "--headless", "--convert-to", form, "--outdir", directory, path],
                   check=True, capture_output=True)
    return pathlib.Path(directory, path.stem + "." + form.split(":")[0])


def workbooks(out):
    for name, options in {"xlsxwriter": {}, "xlsxwriter-1904-inline": {"date_1904": True, "constant_memory": True}}.items():
        with xlsxwriter.Workbook(out / f"{name}.xlsx", options) as book:
            sheet = book.add_worksheet()
            for row, (v, code) in enumerate(MASKED + CELLS):
                sheet.write(row, 0, v, book.add_format({"num_format": code}))
            sheet.write_rich_string(row + 1, 0, "in ", book.add_format({"bold": True}), "runs")
            for i, (formula, result) in enumerate({"=NA()": "#N/A", "=1/0": "#DIV/0!", '="a"&"b"': "ab", "=1+1": 2}.items()):
                sheet.write_formula(row + 2 + i, 0, formula, None, result)
    openpyxl.load_workbook(out / "xlsxwriter.xlsx", data_only=True).save(out / "openpyxl.xlsx")
    with tempfile.TemporaryDirectory() as directory:
        shutil.copy(office(out / "xlsxwriter.xlsx", "xlsx", directory), out / "libreoffice.xlsx")
        with open(office(out / "xlsxwriter.xlsx", "csv:Text - txt - csv (StarCalc):44,34,76", directory), encoding="utf-8") as f:
            shown = [row[0] for row in csv.reader(f)][:len(MASKED)]
    for path in out.glob("*.xlsx"):  # values as openpyxl reads them, codes as LibreOffice shows them
        rows = []
        for i, (cell,) in enumerate(openpyxl.load_workbook(path, data_only=True).active.rows):
            v = cell.value
            midnight = isinstance(v, dt.datetime) and v.time() == dt.time()
            rows.append({"A": f"error:{v}" if cell.data_type == "e" else f"date:{(v - EPOCH).days}" if midnight else plain(v)})
            if i < len(shown):
                rows[i]["A shown"] = plain(shown[i])
        want(path, rows)


def main():
    if sys.argv[1] == "--read":
        for path in pathlib.Path(sys.argv[2]).glob("*.parquet"):
            try:
                read_parquet(path)
            except (pa.ArrowException, OSError):
                want(path, ["refused"])
        return
    out, rows = pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]) if len(sys.argv) > 2 else 20
    encodings(out, rows)
    logical_types(out)
    frames(out, rows)
    duck(out, rows)
    workbooks(out)


if __name__ == "__main__":
    main()

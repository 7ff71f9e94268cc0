package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Parts of URLs, found without checking the whole for validity. */
public final class UrlFunctions implements FunctionFamily {
    /** For each byte, the one or three that stand for it in a URL, as a little-endian word. Their number is in the highest byte. */
    private static final int[] ENCODED = IntStream.range(0, 256).map(UrlFunctions::encoded).toArray();

    @Override
    public void register(FunctionRegistry.Registration r) {
        part(r, "protocol", UrlPart::protocol);
        part(r, "domain", UrlPart::host);
        part(r, "domainWithoutWWW", url -> url.host().withoutWww());
        part(r, "topLevelDomain", url -> url.host().topLevel());
        part(r, "path", url -> url.pathFull().beforeQuery());
        part(r, "pathFull", UrlPart::pathFull);
        part(r, "queryString", url -> url.after('?').before('#'));
        part(r, "fragment", url -> url.after('#'));
        part(r, "queryStringAndFragment", UrlPart::queryAndFragment);
        TextEditFunctions.map(r, "cutQueryString", UrlFunctions::cutQuery);
        part(r, "cutFragment", url -> url.before('#'));
        part(r, "cutQueryStringAndFragment", UrlPart::beforeQuery);
        part(r, "netloc", UrlPart::authority);
        r.add("port", takes(TEXT), (a, c) -> new Resolved(NumberType.UINT16, (columns, n) -> {
            UrlPart url = new UrlPart(StringInput.of(columns[0]));
            return Kernels.longs(NumberType.UINT16, n, row -> url.of(row).authority().port());
        }));
        TextEditFunctions.map(r, "decodeURLComponent", (b, from, end, out) -> decode(b, from, end, out, false));
        TextEditFunctions.map(r, "decodeURLFormComponent", (b, from, end, out) -> decode(b, from, end, out, true));
        TextEditFunctions.map(r, "encodeURLComponent", UrlFunctions::encode);
        r.add("extractURLParameter", takes(TEXT, TEXT), (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
            UrlPart url = new UrlPart(StringInput.of(columns[0]));
            StringInput names = StringInput.of(columns[1]);
            return Kernels.joinedStrings(n, (row, out) -> url.of(row).parameter(names, row).writeTo(out));
        }));
        r.add("extractURLParameters", takes(TEXT), (a, c) -> parameters(true));
        r.add("extractURLParameterNames", takes(TEXT), (a, c) -> parameters(false));
    }

    static void part(FunctionRegistry.Registration r, String name, UnaryOperator<UrlPart> narrow) {
        r.add(name, takes(TEXT), (a, c) -> new Resolved(StringType.STRING, (columns, n) -> {
            UrlPart url = new UrlPart(StringInput.of(columns[0]));
            return Kernels.joinedStrings(n, (row, out) -> narrow.apply(url.of(row)).writeTo(out));
        }));
    }

    /** A question mark in the fragment cuts off the rest of the fragment. */
    private static void cutQuery(byte[] b, int from, int end, ByteSink out) {
        int mark = UrlPart.queryStart(b, from, end);
        boolean hasQuery = mark < end && b[mark] == '?';
        int other = TextSearch.until(b, mark, end, (byte) (hasQuery ? '#' : '?'));
        out.put(b, from, (hasQuery ? mark : other) - from);
        if (hasQuery && other < end) {
            out.put(b, other, end - other);
        }
    }

    /** As in ClickHouse, a name begins after the last question mark before it, and the last parameter counts only with a value. */
    private static Resolved parameters(boolean withValues) {
        return SplitFunctions.pieces(0, (urls, row, out) -> {
            byte[] b = urls.bytes();
            int end = urls.end(row);
            int start = UrlPart.queryStart(b, urls.start(row), end) + 1;
            while (start < end) {
                int stop = UrlPart.parameterEnd(b, start, end);
                int nameEnd = TextSearch.untilAny(b, start, stop, '=', '?', '?');
                while (nameEnd < stop && b[nameEnd] == '?') {
                    start = nameEnd + 1;
                    nameEnd = TextSearch.untilAny(b, start, stop, '=', '?', '?');
                }
                if (nameEnd < end) {
                    out.append(b, start, (withValues ? stop : nameEnd) - start);
                }
                start = stop + 1;
            }
        });
    }

    private static void decode(byte[] b, int from, int end, ByteSink out, boolean form) {
        for (int at = from; at < end; at++) {
            int mark = TextSearch.untilAny(b, at, end, '%', '%', form ? '+' : '%');
            out.put(b, at, mark - at);
            at = mark;
            if (end - at > 2 && b[at] == '%' && HexFormat.isHexDigit(b[at + 1]) && HexFormat.isHexDigit(b[at + 2])) {
                out.put(HexFormat.fromHexDigit(b[at + 1]) << 4 | HexFormat.fromHexDigit(b[at + 2]));
                at += 2;
            } else if (at < end) {
                out.put(b[at] == '+' ? ' ' : b[at]);
            }
        }
    }

    private static void encode(byte[] b, int from, int end, ByteSink out) {
        for (int at = from; at < end; at++) {
            int encoded = ENCODED[b[at] & 0xFF];
            out.putWord(encoded, encoded >>> 24);
        }
    }

    private static int encoded(int value) {
        boolean isPlain = value < 0x80 && Character.isLetterOrDigit(value) || "-_.~".indexOf(value) >= 0;
        return isPlain ? 1 << 24 | value : 3 << 24 | (int) (Digits.hexWord(value, 'A') >>> 48) << 8 | '%';
    }
}

package io.millrace.values.type.geo;

import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.number.NumberType;
import java.time.ZoneOffset;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Reads the well-known text of shapes with two coordinates. Owned by one thread. */
public final class WktReader {
    private final ValueReader numbers = NumberType.FLOAT64
            .newReader(new ReadContext(FormatSettings.defaults(ZoneOffset.UTC)), NumberType.FLOAT64.newBuilder(0));
    private final Map<GeoKind, String> keywords = new EnumMap<>(GeoKind.class);
    private byte[] text = new byte[0];
    private int start;
    private int at;
    private int end;

    public WktReader() {
        for (GeoKind kind : GeoKind.values()) {
            keywords.put(kind, kind.keyword().toLowerCase(Locale.ROOT));
        }
    }

    /** Stands at the start of a text. */
    public WktReader open(byte[] bytes, int from, int endExclusive) {
        text = bytes;
        start = from;
        at = from;
        end = endExclusive;
        return this;
    }

    /** @throws UserException BAD_ARGUMENTS (36) if the text names no kind */
    public GeoKind peekKind() {
        for (GeoKind kind : keywords.keySet()) {
            if (kind != GeoKind.RING && skipKeyword(kind)) {
                at = start;
                return kind;
            }
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS,
                "Unknown kind of geometry in '" + ParseFailure.shown(text, start, end, 80) + "'");
    }

    /** @throws UserException CANNOT_PARSE_TEXT (6) */
    public void read(GeoKind kind, ColumnBuilder to) {
        if (!skipKeyword(kind)) {
            throw expected(kind.keyword());
        }
        if (kind != GeoKind.POINT && skipWord("empty")) {
            endList(kind, true, (ArrayColumnBuilder) to);
        } else if (kind == GeoKind.POINT || kind == GeoKind.RING) {
            expect('(');
            if (kind == GeoKind.RING && peek(')')) {
                to.appendDefault();
            } else {
                value(kind, to);
            }
            expect(')');
        } else {
            value(kind, to);
        }
        if (JsonScan.skipSpace(text, at, end) < end) {
            throw expected("the end");
        }
    }

    private void value(GeoKind kind, ColumnBuilder to) {
        if (kind.element == null) {
            point((TupleColumnBuilder) to);
            return;
        }
        ArrayColumnBuilder list = (ArrayColumnBuilder) to;
        expect('(');
        boolean isEmpty = true;
        while (!peek(')')) {
            if (!isEmpty) {
                expect(',');
            }
            value(kind.element, list.elements());
            isEmpty = false;
        }
        expect(')');
        endList(kind, isEmpty, list);
    }

    /** A polygon always has an outline. */
    private static void endList(GeoKind kind, boolean isEmpty, ArrayColumnBuilder list) {
        if (isEmpty && kind == GeoKind.POLYGON) {
            list.elements().appendDefault();
        }
        list.endRow();
    }

    private void point(TupleColumnBuilder to) {
        coordinate(to.elements().getFirst());
        if (JsonScan.skipSpace(text, at, end) == at) {
            throw expected("a space and a second number");
        }
        coordinate(to.elements().getLast());
        to.endRow();
    }

    private void coordinate(ColumnBuilder to) {
        numbers.bind(to);
        try {
            at = numbers.bare(text, JsonScan.skipSpace(text, at, end), end);
        } catch (ParseFailure e) {
            throw expected("a number");
        }
    }

    private boolean skipKeyword(GeoKind kind) {
        return skipWord(Objects.requireNonNull(keywords.get(kind)));
    }

    private boolean skipWord(String lowerCase) {
        int next = FieldText.afterWord(lowerCase, text, JsonScan.skipSpace(text, at, end), end);
        at = Math.max(at, next);
        return next >= 0;
    }

    private boolean peek(char c) {
        at = JsonScan.skipSpace(text, at, end);
        return at < end && text[at] == c;
    }

    private void expect(char c) {
        if (!peek(c)) {
            throw expected("'" + c + "'");
        }
        at++;
    }

    private UserException expected(String what) {
        return new UserException(ErrorCode.CANNOT_PARSE_TEXT,
                "Cannot parse WKT '" + ParseFailure.shown(text, start, end, 80) + "': expected " + what
                        + " at position " + (at - start + 1));
    }
}

package io.millrace.values.type;

import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.RecentStrings;
import io.millrace.values.column.StringColumn;

/** Plain columns into dictionary columns. Used by one thread. */
public final class DictionaryEncoder {
    private static final int FEW_STRINGS = 256;

    private final LowCardinalityType type;

    public DictionaryEncoder(LowCardinalityType type) {
        this.type = type;
    }

    /** {@code flat} is of the inner type: plain values, or a NullableColumn of them. */
    public DictionaryColumn encode(Column flat) {
        int n = flat.rowCount();
        DictionaryColumnBuilder out = (DictionaryColumnBuilder) type.newBuilder(n);
        if (flat instanceof StringColumn s) {
            byte[] bytes = s.bytes();
            for (int i = appendWhileFew(s, out); i < n; i++) {
                out.append(bytes, s.startAt(i), s.lengthAt(i));
            }
        } else {
            for (int i = 0; i < n; i++) {
                out.appendFrom(flat, i);
            }
        }
        return out.build();
    }

    /** Appends strings for as long as they are few enough for a cache, as the keys of a map are. Returns the first row that is left. */
    private static int appendWhileFew(StringColumn strings, DictionaryColumnBuilder out) {
        RecentStrings recent = new RecentStrings(strings.rowCount());
        byte[] bytes = strings.bytes();
        for (int row = 0; row < strings.rowCount(); row++) {
            int code = recent.find(bytes, strings.startAt(row), strings.lengthAt(row));
            if (code == RecentStrings.ABSENT) {
                code = out.code(bytes, strings.startAt(row), strings.lengthAt(row));
                if (code >= FEW_STRINGS) {
                    return row;
                }
                recent.number(code);
            }
            out.appendCode(code);
        }
        return strings.rowCount();
    }

    /**
     * A column whose codes stay and whose dictionary became {@code mapped} (one plain value per old code): entries that fell
     * together are joined.
     */
    public DictionaryColumn remap(DictionaryColumn source, Column mapped) {
        DictionaryColumn unique = encode(mapped);
        int[] codes = new int[source.rowCount()];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = unique.codeAt(source.codeAt(i));
        }
        return new DictionaryColumn(unique.dictionary(), unique.isNullable(), codes, 0, codes.length);
    }

}

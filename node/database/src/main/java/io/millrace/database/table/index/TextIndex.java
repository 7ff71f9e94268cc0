package io.millrace.database.table.index;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.hash.XxHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * {@code ngrambf_v1} and {@code tokenbf_v1}: a Bloom filter of fixed size over the terms of strings.
 *
 * @param ngramLength in characters; {@link #TOKENS} if the terms are tokens
 */
record TextIndex(int expressionCount, int ngramLength, int sizeBytes, int hashCount,
        long seed) implements IndexType<List<BloomBits>> {

    static final int TOKENS = 0;

    @Override
    public Collector newCollector() {
        List<BloomBits> filters = IntStream.range(0, expressionCount)
                .mapToObj(_ -> BloomBits.empty(hashCount, sizeBytes))
                .toList();
        return new Collector() {
            @Override
            public boolean add(List<Column> values) {
                for (int i = 0; i < expressionCount; i++) {
                    Column elements = SummaryColumns.elements(values.get(i));
                    StringInput texts = StringInput.of(elements);
                    LongConsumer filter = filters.get(i)::add;
                    for (int row = 0; row < elements.rowCount(); row++) {
                        terms(texts.bytes(), texts.start(row), texts.end(row), filter);
                    }
                }
                return true;
            }

            @Override
            public void write(ByteWriter out) {
                filters.forEach(filter -> filter.write(out));
            }
        };
    }

    private void terms(byte[] text, int from, int end, LongConsumer hashes) {
        int start = from;
        while (start < end) {
            int length = ngramLength == TOKENS ? tokenBytes(text, start, end) : ngramBytes(text, start, end);
            if (length > 0) {
                hashes.accept(XxHash.hash64(text, start, length) ^ seed);
            }
            start += ngramLength == TOKENS ? length + 1 : 1;
        }
    }

    private static int tokenBytes(byte[] text, int start, int end) {
        int at = start;
        while (at < end && isInToken(text[at])) {
            at++;
        }
        return at - start;
    }

    /** As in hasToken. */
    private static boolean isInToken(byte b) {
        return b < 0 || (b >= '0' && b <= '9') || ((b | 0x20) >= 'a' && (b | 0x20) <= 'z');
    }

    /** 0 if none begins here. Only the n-gram's own bytes decide, so a text has all n-grams of its pieces, also in invalid UTF-8. */
    private int ngramBytes(byte[] text, int start, int end) {
        if ((text[start] & 0xC0) == 0x80) {
            return 0;
        }
        int at = start;
        for (int i = 0; i < ngramLength; i++) {
            if (at >= end) {
                return 0;
            }
            at += text[at] >= 0 ? 1 : Integer.numberOfLeadingZeros(~(text[at] << 24));
        }
        return at <= end ? at - start : 0;
    }

    @Override
    public List<BloomBits> read(ByteReader in) {
        return BloomBits.read(expressionCount, in);
    }

    @Override
    public Optional<Predicate<List<BloomBits>>> probe(Goal goal, IndexedExpressions indexed) {
        return ValueSearch.of(goal, indexed).stream().flatMap(search -> probe(search).stream()).reduce(Predicate::and);
    }

    private Optional<Predicate<List<BloomBits>>> probe(ValueSearch search) {
        return TextPiece.of(search)
                .map(values -> values.stream().map(this::requiredTerms).toList())
                .map(terms -> filters -> search.maySucceed(
                        row -> Arrays.stream(terms.get(row)).allMatch(filters.get(search.position())::mayContain)));
    }

    private long[] requiredTerms(List<TextPiece> pieces) {
        LongStream.Builder hashes = LongStream.builder();
        for (TextPiece piece : pieces) {
            byte[] text = piece.bytes().getBytes(StandardCharsets.ISO_8859_1);
            // A token at an open end may be a part of a longer one.
            int from = ngramLength == TOKENS && piece.isOpenLeft() ? tokenBytes(text, 0, text.length) : 0;
            int end = text.length;
            while (ngramLength == TOKENS && piece.isOpenRight() && end > from && isInToken(text[end - 1])) {
                end--;
            }
            terms(text, from, end, hashes);
        }
        return hashes.build().toArray();
    }
}

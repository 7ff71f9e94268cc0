package io.millrace.database.table.index;

import io.millrace.sql.function.string.Tokenizer;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.Column;
import io.millrace.values.column.RecentStrings;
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

/** {@code ngrambf_v1}, {@code tokenbf_v1} and {@code text}: a Bloom filter of fixed size over the tokens of strings. */
record TextIndex(int expressionCount, Tokenizer tokenizer, int sizeBytes, int hashCount,
        long seed) implements IndexType<List<BloomBits>> {

    @Override
    public Collector newCollector() {
        List<BloomBits> filters = IntStream.range(0, expressionCount)
                .mapToObj(_ -> BloomBits.empty(hashCount, sizeBytes))
                .toList();
        return new Collector() {
            @Override
            public boolean add(List<Column> values) {
                for (int i = 0; i < expressionCount; i++) {
                    addTokens(SummaryColumns.elements(values.get(i)), filters.get(i));
                }
                return true;
            }

            @Override
            public void write(ByteWriter out) {
                filters.forEach(filter -> filter.write(out));
            }
        };
    }

    /** Most tokens of a granule are repeated, and would only set the same bits again. */
    private void addTokens(Column strings, BloomBits filter) {
        StringInput texts = StringInput.of(strings);
        byte[] bytes = texts.bytes();
        RecentStrings recent = new RecentStrings(strings.sizeBytes());
        Tokenizer.Sink tokens = (from, end) -> {
            if (!recent.isRepeated(bytes, from, end - from)) {
                filter.add(hashOf(bytes, from, end));
            }
        };
        for (int row = 0; row < strings.rowCount(); row++) {
            tokenizer.split(bytes, texts.start(row), texts.end(row), tokens);
        }
    }

    private void terms(byte[] text, int from, int end, LongConsumer hashes) {
        tokenizer.split(text, from, end, (start, stop) -> hashes.accept(hashOf(text, start, stop)));
    }

    private long hashOf(byte[] text, int from, int end) {
        return XxHash.hash64(text, from, end - from) ^ seed;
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
        return requiredTerms(search).map(terms -> filters -> search.maySucceed(
                row -> Arrays.stream(terms.get(row)).allMatch(filters.get(search.position())::mayContain)));
    }

    /** For each value of the search; empty if this index cannot tell. */
    private Optional<List<long[]>> requiredTerms(ValueSearch search) {
        if (search.tokenizer() != null) {
            StringInput tokens = StringInput.of(search.values());
            return !tokenizer.equals(search.tokenizer()) ? Optional.empty()
                    : Optional.of(IntStream.range(0, search.values().rowCount())
                            .mapToObj(row -> new long[] {hashOf(tokens.bytes(), tokens.start(row), tokens.end(row))})
                            .toList());
        }
        // Where separators fall depends on the text before a piece, and on the padding of a FixedString after it.
        return tokenizer instanceof Tokenizer.Separated ? Optional.empty()
                : TextPiece.of(search).map(values -> values.stream().map(this::requiredTerms).toList());
    }

    private long[] requiredTerms(List<TextPiece> pieces) {
        boolean hasWords = tokenizer.equals(Tokenizer.WORDS);
        LongStream.Builder hashes = LongStream.builder();
        for (TextPiece piece : pieces) {
            byte[] text = piece.bytes().getBytes(StandardCharsets.ISO_8859_1);
            // A token at an open end may be a part of a longer one.
            int from = 0;
            int end = text.length;
            while (hasWords && piece.isOpenLeft() && from < end && Tokenizer.Words.isInToken(text[from])) {
                from++;
            }
            while (hasWords && piece.isOpenRight() && end > from && Tokenizer.Words.isInToken(text[end - 1])) {
                end--;
            }
            terms(text, from, end, hashes);
        }
        return hashes.build().toArray();
    }
}

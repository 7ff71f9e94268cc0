package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.quantile.ValuePages.Page;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.text.ByteSink;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All values of one group. Many narrow ones are kept in pages, because one array that doubles needs up to three times their size. A page
 * never changes, so a merge shares it.
 */
sealed class KeptValues permits Reservoir {
    private static final long[] NO_WORDS = {};
    private static final int PAGE_WORDS = 1 << 18;
    /** So many values at once become a page of their own. */
    private static final int LEAST_PAGE_WORDS = 1 << 12;

    /** Numbers, and where among them the one of a rank is. */
    record Ranked(long[] words, IntUnaryOperator placeOf) {}

    final QuantileNumbers numbers;
    /** The values after those in {@link #fullPages}. */
    long[] words = NO_WORDS;
    int count;
    private List<Page> fullPages = List.of();
    private int pagedCount;
    private long pagedWords;

    KeptValues(QuantileNumbers numbers) {
        this.numbers = numbers;
    }

    final int totalCount() {
        return pagedCount + count;
    }

    final long heldWords() {
        return pagedWords + words.length;
    }

    /** Takes the number at {@code index} of {@code source}. */
    void add(long[] source, int index) {
        makeRoom(1);
        set(count++, source, index);
    }

    /** As {@link #addAll} for a whole array, which nobody writes any more. */
    void addShared(long[] source, int sourceCount) {
        if (numbers.wordCount() == 1 && sourceCount >= LEAST_PAGE_WORDS) {
            addPage(new Page(source, sourceCount));
        } else {
            addAll(source, 0, sourceCount);
        }
    }

    /** Takes the numbers {@code [from, endExclusive)} of {@code source}. */
    void addAll(long[] source, int from, int endExclusive) {
        int size = numbers.wordCount();
        if (size == 1 && endExclusive - from >= LEAST_PAGE_WORDS) {
            addPage(new Page(
                    Arrays.copyOfRange(source, from, from + Allowance.arrayLength(endExclusive - from, Long.BYTES)),
                    endExclusive - from));
            return;
        }
        makeRoom(endExclusive - from);
        System.arraycopy(source, from * size, words, count * size, (endExclusive - from) * size);
        count += endExclusive - from;
    }

    private void makeRoom(int more) {
        long length = ((long) count + more) * numbers.wordCount();
        if (length <= words.length) {
            return;
        }
        if (numbers.wordCount() > 1 || count < PAGE_WORDS / 2) {
            words = Arrays.copyOf(words, Allowance.grownLength(words.length, Math.max(8, length), Long.BYTES));
            return;
        }
        int pageWords = Math.max(PAGE_WORDS, more);
        Allowance.arrayLength((long) totalCount() + pageWords, 0); // the size is checked because ranks are ints
        long[] next = new long[Allowance.arrayLength(pageWords, Long.BYTES)];
        endPage();
        words = next;
    }

    private void addPage(Page page) {
        Allowance.arrayLength((long) totalCount() + page.count(), 0); // the size is checked because ranks are ints
        endPage();
        append(page);
    }

    private void endPage() {
        if (count > 0) {
            append(new Page(words, count));
        }
        words = NO_WORDS;
        count = 0;
    }

    private void append(Page page) {
        fullPages = fullPages.isEmpty() ? new ArrayList<>() : fullPages;
        fullPages.add(page);
        pagedCount += page.count();
        pagedWords += page.values().length;
    }

    final void set(int at, long[] source, int index) {
        int size = numbers.wordCount();
        if (size == 1) {
            words[at] = source[index];
        } else {
            System.arraycopy(source, index * size, words, at * size, size);
        }
    }

    void merge(KeptValues other) {
        other.fullPages.forEach(this::addPage);
        addAll(other.words, 0, other.count);
    }

    void write(ByteSink out) {
        out.putVarint(totalCount());
        writeValues(out);
    }

    final void writeValues(ByteSink out) {
        for (Page page : fullPages) {
            write(page.values(), page.count(), out);
        }
        write(words, count, out);
    }

    private void write(long[] some, int someCount, ByteSink out) {
        for (int i = 0; i < someCount; i++) {
            numbers.write(some, i, out);
        }
    }

    /** Reads a state and merges it. */
    void read(StateInput in) {
        readValues(in.varint(), in);
    }

    final void readValues(long more, StateInput in) {
        makeRoom(in.count(more, numbers.widthBytes()));
        for (long i = 0; i < more; i++) {
            numbers.read(in, words, count++);
        }
    }

    /** Valid for these ranks only. */
    Ranked rank(int[] ranks) {
        if (fullPages.isEmpty()) {
            numbers.arrange(words, count, ranks);
            return new Ranked(words, IntUnaryOperator.identity());
        }
        List<Page> all = Stream.concat(fullPages.stream(), Stream.of(new Page(words, count))).toList();
        if (totalCount() < PAGE_WORDS / 2) {
            LongBuffer copy = LongBuffer.allocate(totalCount());
            all.forEach(page -> copy.put(page.values(), 0, page.count()));
            numbers.arrange(copy.array(), totalCount(), ranks);
            return new Ranked(copy.array(), IntUnaryOperator.identity());
        }
        int[] ascending = IntStream.of(ranks).sorted().distinct().toArray();
        return new Ranked(new ValuePages(all, totalCount()).valuesAt(ascending),
                rank -> Arrays.binarySearch(ascending, rank));
    }
}

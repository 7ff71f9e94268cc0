package io.millrace.formats.infer;

import io.millrace.formats.infer.FieldRows.Span;
import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.RuleScanner;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the columns of rows whose fields are known by their position, and tells a header from data. Owned by one thread. */
final class PositionalSampler {
    private final Sample in;
    private final FormatSettings settings;
    private final FieldRows rows;
    private final FieldGuesser guesser;
    private final ReadContext context;
    private final FoundColumns columns;
    private final boolean isRagged;
    /** Rows that were read to decide on the header, and are data. */
    private final List<List<Guess>> ahead = new ArrayList<>();

    /** @param isRagged whether rows may have different numbers of fields */
    PositionalSampler(Sample in, FormatSettings settings, FieldRows rows, EscapingRule rule, boolean isRagged) {
        this.in = in;
        this.settings = settings;
        this.rows = rows;
        this.guesser = new FieldGuesser(settings);
        this.context = new ReadContext(settings);
        this.columns = new FoundColumns(settings, FoundColumns.Notation.of(rule));
        this.isRagged = isRagged;
    }

    /** @param detects whether to look for a header that the format does not promise */
    FoundColumns sample(HeaderLines header, boolean detects) {
        List<Span> first = rows.next();
        if (first == null) {
            return columns;
        }
        if (header == HeaderLines.NAMES) {
            return data(texts(first));
        }
        if (header == HeaderLines.NAMES_AND_TYPES) {
            List<Span> second = rows.next();
            return declared(texts(first), second == null ? List.of() : texts(second));
        }
        ahead.add(guesses(first));
        return detects && isAllText(ahead.getFirst()) ? detect(texts(first)) : data(null);
    }

    /** A line of text is a header if some later value is not text. */
    private FoundColumns detect(List<String> names) {
        List<Span> second = rows.next();
        if (second == null) {
            return data(null);
        }
        ahead.add(guesses(second));
        boolean hasTypes = isAllText(ahead.getLast()) && texts(second).stream().allMatch(PositionalSampler::isType);
        for (List<Guess> row = ahead.getLast(); row != null; row = readAhead()) {
            if (row.stream().anyMatch(guess -> !(guess instanceof Guess.Unknown) && !guess.equals(Guess.Plain.TEXT))) {
                ahead.removeFirst();
                return hasTypes ? declared(names, texts(second)) : data(names);
            }
        }
        return data(null);
    }

    private @Nullable List<Guess> readAhead() {
        in.rowCount = Math.max(0, ahead.size() - 1);
        List<Span> row = nextWithinLimits();
        if (row == null) {
            return null;
        }
        ahead.add(guesses(row));
        return ahead.getLast();
    }

    private @Nullable List<Span> nextWithinLimits() {
        return in.hasRoom(settings) ? rows.next() : null;
    }

    private static boolean isAllText(List<Guess> row) {
        return row.stream().allMatch(Guess.Plain.TEXT::equals);
    }

    private static boolean isType(String text) {
        try {
            DataTypes.parse(text);
            return true;
        } catch (UserException e) {
            return false;
        }
    }

    private FoundColumns declared(List<String> names, List<String> types) {
        if (names.size() != types.size()) {
            throw in.incorrect(
                    "The header needs a name and a type for each column, but has " + names + " and " + types);
        }
        return FoundColumns.declared(settings, IntStream.range(0, names.size())
                .mapToObj(i -> FoundColumns.field(names.get(i), DataTypes.parseDeclared(types.get(i))))
                .toList());
    }

    private FoundColumns data(@Nullable List<String> header) {
        if (ahead.isEmpty() && readAhead() == null) {
            return columns;
        }
        List<String> names = new ArrayList<>(header == null ? columns.nameByPosition(ahead.getFirst().size()) : header);
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!seen.add(name)) {
                throw FoundColumns.repeated(name);
            }
            columns.add(name, Guess.Unknown.NOTHING);
        }
        in.rowCount = 0;
        ahead.forEach(row -> add(row, names, header == null));
        for (List<Span> row = nextWithinLimits(); row != null; row = nextWithinLimits()) {
            add(guesses(row), names, header == null);
        }
        return columns;
    }

    private void add(List<Guess> row, List<String> names, boolean mayGrow) {
        if (row.size() != names.size() && !isRagged) {
            throw in.incorrect("The row has " + row.size() + " fields, but " + names.size() + " are expected");
        }
        while (mayGrow && names.size() < row.size()) {
            names.add("c" + (names.size() + 1));
        }
        for (int i = 0; i < Math.min(row.size(), names.size()); i++) {
            columns.add(names.get(i), row.get(i));
        }
        in.rowCount++;
    }

    private List<Guess> guesses(List<Span> row) {
        return row.stream().map(field -> guesser.of(field.rule(), in.bytes, field.from(), field.end())).toList();
    }

    private List<String> texts(List<Span> row) {
        List<String> texts = new ArrayList<>();
        RuleScanner scanner = new RuleScanner(context);
        row.forEach(
                field -> scanner.text(field.rule(), RuleScanner.Stop.NONE, in.bytes, field.from(), field.end(), texts));
        return texts;
    }
}

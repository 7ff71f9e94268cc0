package io.millrace.folders.file;

import io.millrace.sql.parser.Lexeme;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.TextEscapes;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The text of a file with its variables filled in. A value is escaped for the quotes that it stands in, so it cannot change what the
 * statement does. Immutable.
 */
final class SourceText {
    /** With two dollar signs, it stands for itself with one. */
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\$?)\\{(\\w+)}");
    private static final Pattern BARE_VALUE = Pattern.compile("\\w+(\\.\\w+)*");

    private final String path;
    private final String text;
    /** By the offset in {@link #text} at which a variable's value ends, the offset in the file at which the variable ends. */
    private final NavigableMap<Integer, Integer> originalOffsets = new TreeMap<>(Map.of(0, 0));
    private final int[] lineStarts;
    /** The offsets in {@link #text} of the variables that could not be filled in. */
    private final NavigableSet<Integer> gaps = new TreeSet<>();

    SourceText(String path, String file, Map<String, String> variables, Consumer<Mistake> mistakes) {
        this.path = path;
        this.lineStarts = IntStream.rangeClosed(0, file.length())
                .filter(i -> i == 0 || file.charAt(i - 1) == '\n')
                .toArray();
        Matcher variable = VARIABLE.matcher(file);
        StringBuilder filled = new StringBuilder();
        NavigableMap<Integer, Lexeme> lexemes = new TreeMap<>();
        while (variable.find()) {
            if (lexemes.isEmpty()) {
                Lexeme.allOf(file).forEach(lexeme -> lexemes.put(lexeme.start(), lexeme));
            }
            variable.appendReplacement(filled, "");
            try {
                filled.append(valueOf(variable, lexemes.floorEntry(variable.start()).getValue(), variables));
            } catch (UserException e) {
                mistakes.accept(new Mistake(placeInFile(variable.start()), e));
                gaps.add(filled.length());
                filled.append('_');
            }
            originalOffsets.put(filled.length(), variable.end());
        }
        this.text = variable.appendTail(filled).toString();
    }

    private static String valueOf(Matcher variable, Lexeme around, Map<String, String> variables) {
        char first = around.text().charAt(0);
        if (around.kind() == Lexeme.Kind.COMMENT || (around.kind() == Lexeme.Kind.STRING && first == '$')) {
            return variable.group();
        }
        if (!variable.group(1).isEmpty()) {
            return variable.group().substring(1);
        }
        String name = variable.group(2);
        String value = variables.get(name);
        if (value == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The variable " + name + " has no value. Give it one with --var " + name
                            + "=VALUE, in the environment as MILLRACE_VAR_" + name
                            + ", or under variables in millrace.yaml");
        }
        if (around.kind() == Lexeme.Kind.STRING || around.kind() == Lexeme.Kind.QUOTED_NAME) {
            String quoted = TextEscapes.quote(value, first);
            return quoted.substring(1, quoted.length() - 1);
        }
        if (!BARE_VALUE.matcher(value).matches()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The value of the variable " + name
                            + " is no number and no plain name, so it must stand in quotes");
        }
        return value;
    }

    String text() {
        return text;
    }

    /** Whether a variable in this stretch of the text has no value. */
    boolean hasGapIn(int start, int endExclusive) {
        return !gaps.subSet(start, endExclusive).isEmpty();
    }

    Place placeOf(int offset) {
        Map.Entry<Integer, Integer> anchor = originalOffsets.floorEntry(offset);
        int inFile = anchor.getValue() + offset - anchor.getKey();
        // An offset inside a long value must not run past the variable.
        return placeInFile(Optional.ofNullable(originalOffsets.higherEntry(offset))
                .map(next -> Math.min(inFile, next.getValue() - 1))
                .orElse(inFile));
    }

    private Place placeInFile(int offset) {
        int found = Arrays.binarySearch(lineStarts, offset);
        int line = found >= 0 ? found : -found - 2;
        return new Place(path, line + 1, offset - lineStarts[line] + 1);
    }
}

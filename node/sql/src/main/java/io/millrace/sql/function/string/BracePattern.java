package io.millrace.sql.function.string;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;

/** The pattern of format(): {@code {}} for the next argument or {@code {0}} for a certain one, but not both; a doubled brace is one. */
final class BracePattern {
    private final String pattern;
    private final int argumentCount;
    private final List<Part> parts = new ArrayList<>();
    private final StringBuilder literal = new StringBuilder();
    private int next;
    private boolean numbered;

    private BracePattern(String pattern, int argumentCount) {
        this.pattern = pattern;
        this.argumentCount = argumentCount;
    }

    /** @param argument from 0, after the text; -1 for none */
    record Part(String text, int argument) {}

    /** @throws UserException BAD_ARGUMENTS (36) */
    static List<Part> parse(String pattern, int argumentCount) {
        return new BracePattern(pattern, argumentCount).parse();
    }

    private List<Part> parse() {
        int at = 0;
        while (at < pattern.length()) {
            char ch = pattern.charAt(at);
            boolean doubled = at + 1 < pattern.length() && pattern.charAt(at + 1) == ch;
            if (ch != '{' && ch != '}' || doubled) {
                literal.append(ch);
                at += ch == '{' || ch == '}' ? 2 : 1;
                continue;
            }
            if (ch == '}') {
                throw bad("Closed curly brace without open one at position " + at);
            }
            int close = pattern.indexOf('}', at);
            if (close < 0) {
                throw bad("Last open curly brace is not closed");
            }
            parts.add(new Part(literal.toString(), argument(pattern.substring(at + 1, close), at)));
            literal.setLength(0);
            at = close + 1;
        }
        parts.add(new Part(literal.toString(), -1));
        return List.copyOf(parts);
    }

    private int argument(String number, int at) {
        if (!number.matches("\\d*")) {
            throw bad("Not a number in curly braces at position " + (at + 1));
        }
        boolean first = next == 0 && !numbered;
        if (!first && number.isEmpty() == numbered) {
            throw bad("Cannot switch between automatic field numbering and manual field specification");
        }
        numbered = !number.isEmpty();
        if (!numbered) {
            if (next >= argumentCount) {
                throw bad("Not enough arguments to fill the placeholders in the format string");
            }
            return next++;
        }
        if (number.length() > 9 || Integer.parseInt(number) >= argumentCount) {
            throw bad("Too big number for arguments, must be at most " + (argumentCount - 1));
        }
        return Integer.parseInt(number);
    }

    private UserException bad(String what) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, what + " in '" + pattern + "' of function format");
    }
}

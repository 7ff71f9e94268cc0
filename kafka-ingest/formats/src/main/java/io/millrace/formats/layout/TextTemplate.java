package io.millrace.formats.layout;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A text with places for values: {@code start${name:rule}after…}. {@code $$} is a dollar sign. */
public record TextTemplate(Delimiter start, List<Slot> slots) {
    private static final Pattern SLOT = Pattern.compile("\\$\\{(`[^`]*+`|\"[^\"]*+\"|[^:}]*+)(?::([^}]*+))?}");

    /** @param index of its name among the allowed ones; -1 for a place without a name, whose value is skipped */
    public record Slot(int index, EscapingRule rule, Delimiter after) {}

    public TextTemplate {
        slots = List.copyOf(slots);
    }

    static TextTemplate parse(String text, List<String> names, boolean ignoresSpaces) {
        StringBuilder fixed = new StringBuilder();
        int at = readFixed(text, 0, fixed);
        Delimiter start = new Delimiter(fixed.toString(), ignoresSpaces);
        List<Slot> slots = new ArrayList<>();
        Matcher slot = SLOT.matcher(text);
        while (at < text.length()) {
            if (!slot.region(at, text.length()).lookingAt()) {
                throw invalid("expected ${name:rule} or $$ at position " + (at + 1));
            }
            at = readFixed(text, slot.end(), fixed);
            slots.add(new Slot(index(slot.group(1), names),
                    rule(Objects.requireNonNullElse(slot.group(2), "")),
                    new Delimiter(fixed.toString(), ignoresSpaces)));
        }
        return new TextTemplate(start, slots);
    }

    private static EscapingRule rule(String name) {
        try {
            return EscapingRule.named(name);
        } catch (UserException e) {
            throw new UserException(ErrorCode.INVALID_TEMPLATE_FORMAT, "Invalid template: " + e.getMessage(), e);
        }
    }

    private static int readFixed(String text, int from, StringBuilder into) {
        into.setLength(0);
        int at = from;
        while (at < text.length() && (text.charAt(at) != '$' || text.startsWith("$$", at))) {
            into.append(text.charAt(at));
            at += text.charAt(at) == '$' ? 2 : 1;
        }
        return at;
    }

    private static int index(String name, List<String> names) {
        if (name.isEmpty()) {
            return -1;
        }
        int index = name.matches("\\d{1,9}") ? Integer.parseInt(name)
                : names.indexOf(name.replaceFirst("(?s)^([`\"])(.*)\\1$", "$2"));
        if (index < 0 || index >= names.size()) {
            throw invalid("'" + name + "' is not one of " + names);
        }
        return index;
    }

    public static UserException invalid(String why) {
        return new UserException(ErrorCode.INVALID_TEMPLATE_FORMAT, "Invalid template: " + why);
    }
}

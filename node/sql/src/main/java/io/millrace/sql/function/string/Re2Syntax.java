package io.millrace.sql.function.string;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes RE2's character classes, scripts, escapes, named groups, braces, {@code ^} and {@code $} as Java reads them. */
final class Re2Syntax {
    private static final Pattern POSIX = Pattern.compile("\\[:(\\^?)([a-z]+):]");
    private static final Pattern REPETITION = Pattern.compile("\\{\\d+(,\\d*)?}");
    private static final Map<String, String> IRREGULAR = Map.of("ascii", "ASCII", "xdigit", "XDigit");
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\([pP])\\{(\\^?)(\\w+)}");
    /** Java has no {@code P} and no underscore in a name, and no function reads the names. */
    private static final Pattern NAMED_GROUP = Pattern.compile("\\(\\?(P<|<(?=\\p{Alnum}*+_))\\w++>");
    /** One digit from 1 to 7 alone is no code. */
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{2,3}|0)");
    /** In Java, {@code \s} also has the vertical tab, and {@code \v} has all ends of lines. */
    private static final Map<String, String> SPACES = Map.of("\\s", "[\\t\\n\\f\\r\\ ]", "\\S", "[^\\t\\n\\f\\r\\ ]",
            "\\v", "\\x0B");
    /** Flags that are switched on, those that are switched off, and whether they begin a group. */
    private static final Pattern FLAGS = Pattern.compile("\\(\\?([a-zA-Z]*)(-[a-zA-Z]*)?([:)])");
    private static final Set<String> SCRIPTS = Stream.of(Character.UnicodeScript.values())
            .map(Enum::name)
            .collect(Collectors.toUnmodifiableSet());

    private Re2Syntax() {}

    static String toJava(String regexp) {
        StringBuilder out = new StringBuilder();
        Matcher posix = POSIX.matcher(regexp);
        Matcher unicode = UNICODE_CLASS.matcher(regexp);
        Matcher named = NAMED_GROUP.matcher(regexp);
        Matcher octal = OCTAL.matcher(regexp);
        Matcher flags = FLAGS.matcher(regexp);
        boolean isMultiLine = false;
        Deque<Boolean> outsideGroups = new ArrayDeque<>();
        int classStart = -1;
        for (int at = 0, end; at < regexp.length(); at = end) {
            char c = regexp.charAt(at);
            end = c == '\\' ? escapeEnd(regexp, at) : at + 1;
            if (classStart >= 0 && posix.region(at, regexp.length()).lookingAt()) {
                out.append(posixClass(posix.group(2), !posix.group(1).isEmpty()));
                end = posix.end();
                continue;
            }
            if (classStart < 0 && c == '(') {
                outsideGroups.push(isMultiLine);
                if (flags.region(at, regexp.length()).lookingAt()) {
                    isMultiLine = (isMultiLine || flags.group(1).contains("m"))
                            && !Objects.toString(flags.group(2), "").contains("m");
                    if (flags.group(3).equals(")")) { // these flags hold to the end of the group around them
                        outsideGroups.pop();
                        outsideGroups.push(isMultiLine);
                    }
                }
            } else if (classStart < 0 && c == ')' && !outsideGroups.isEmpty()) {
                isMultiLine = outsideGroups.pop();
            }
            if (classStart < 0 && c == '(' && named.region(at, regexp.length()).lookingAt()) {
                out.append(c);
                end = named.end();
                continue;
            }
            if (c == '\\' && unicode.region(at, end).matches()) {
                out.append(unicodeClass(unicode.group(3), unicode.group(1).equals("P") == unicode.group(2).isEmpty()));
                continue;
            }
            if (c == '\\' && octal.region(at, regexp.length()).lookingAt()) {
                out.append("\\x{").append(Integer.toHexString(Integer.parseInt(octal.group(1), 8))).append('}');
                end = octal.end();
                continue;
            }
            if (c == '\\') {
                String escape = regexp.substring(at, end);
                out.append(SPACES.getOrDefault(escape, escape));
                continue;
            }
            if (classStart < 0 && c == '$' && !isMultiLine) {
                out.append("\\z"); // Java's $ also matches before a last line feed
                continue;
            }
            if (classStart < 0 && c == '^' && isMultiLine) {
                out.append("(?<![^\\n])"); // Java's ^ matches at the end of no text
                continue;
            }
            if (classStart >= 0 ? c == '[' || c == '&'
                    : c == '{' && !REPETITION.matcher(regexp).region(at, regexp.length()).lookingAt()) {
                out.append('\\');
            } else if (c == '[') {
                classStart = regexp.startsWith("^", end) ? end + 1 : end;
            } else if (c == ']' && at > classStart) {
                classStart = -1;
            }
            out.append(c);
        }
        return out.toString();
    }

    private static int escapeEnd(String regexp, int at) {
        String closing = regexp.startsWith("\\Q", at) ? "\\E"
                : regexp.startsWith("{", at + 2) && "pPx".indexOf(regexp.charAt(at + 1)) >= 0 ? "}" : "";
        int found = regexp.indexOf(closing, at + 2);
        return found < 0 ? regexp.length() : found + closing.length();
    }

    private static String unicodeClass(String name, boolean isNegated) {
        String inJava = name.equals("Any") ? "all"
                : SCRIPTS.contains(name.toUpperCase(Locale.ROOT)) ? "Is" + name : name;
        return (isNegated ? "\\P{" : "\\p{") + inJava + "}";
    }

    private static String posixClass(String name, boolean isNegated) {
        if (name.equals("word")) {
            return isNegated ? "\\W" : "\\w";
        }
        return (isNegated ? "\\P{" : "\\p{")
                + IRREGULAR.getOrDefault(name, Character.toUpperCase(name.charAt(0)) + name.substring(1)) + "}";
    }
}

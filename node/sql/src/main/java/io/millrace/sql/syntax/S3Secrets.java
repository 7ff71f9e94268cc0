package io.millrace.sql.syntax;

import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which arguments of the table function {@code s3} are secrets. Only their places tell. Pure. */
public final class S3Secrets {
    private static final String HIDDEN = "'[HIDDEN]'";
    private static final String QUOTED = "'(?:[^'\\\\]++|\\\\.)*+'|`(?:[^`\\\\]++|\\\\.)*+`";
    /** A call; the query of a dictionary, which is a literal; or other quoted text, to pass over it. */
    private static final Pattern PLACE = Pattern
            .compile("(?s)(\\bs3(?:Cluster)?\\s*+\\()|(\\bQUERY )?(" + QUOTED + ")");
    private static final Pattern PUNCTUATION = Pattern.compile("(?s)[(\\[,\\])]|" + QUOTED);
    private static final Pattern NAMED = Pattern.compile("(?s)(\\s*+`?(\\w++)`?\\s*+=\\s*+).*");
    private static final Pattern SECRET_NAME = Pattern.compile("secret_access_key|session_token");
    private static final Pattern CALL_IN_LITERAL = Pattern
            .compile("(?:\\b|(?<=\\\\[nrt]))s3(?:[`\"\\s]|\\\\[nrt])*+(?:\\(|/\\*|--|#)");
    private static final Pattern CALL_WITHOUT_COLLECTION = Pattern
            .compile(CALL_IN_LITERAL.pattern() + "(?!\\s*+\\w++\\s*+(?:\\)|,\\s*+\\w++\\s*+=))");
    /** A user and a password, or a signature. Both are refused, but a message may quote the query. */
    private static final Pattern IN_URL = Pattern.compile("(?<=://)[^/']*(?=@)|(?<=\\?)[\\w-]++=[^']*+");

    private S3Secrets() {}

    /**
     * How many of the arguments after the URL say who logs in: 0, 1 for NOSIGN, 2 for a key and a secret, or 3 with a token.
     *
     * @param placed the arguments without names, the URL first
     */
    public static int credentialCount(List<String> placed) {
        if (placed.size() > 1 && placed.get(1).equalsIgnoreCase("NOSIGN")) {
            return 1;
        }
        return placed.size() < 3 || isFormat(placed.get(1)) ? 0 : placed.size() == 3 || isFormat(placed.get(3)) ? 2 : 3;
    }

    private static boolean isFormat(String text) {
        return text.equalsIgnoreCase("auto") || InputFormats.isKnown(text) || OutputFormats.isKnown(text);
    }

    /** For formatted SQL, which stays valid. */
    static String hide(String formatted) {
        if (!formatted.contains("s3")) {
            return formatted;
        }
        StringBuilder shown = new StringBuilder();
        Matcher place = PLACE.matcher(formatted);
        int done = 0;
        while (place.find(done)) {
            shown.append(formatted, done, place.start());
            done = place.end();
            if (place.group(1) != null) {
                List<String> arguments = arguments(formatted, done);
                done += String.join(",", arguments).length();
                shown.append(place.group()).append(String.join(",", hidden(arguments)));
            } else {
                shown.append(place.group(2) == null ? place.group() : place.group(2) + inLiteral(place.group(3)));
            }
        }
        return shown.append(formatted, done, formatted.length()).toString();
    }

    /** Its text is as the user wrote it, so nothing after the function's name is safe, unless a collection has the secrets. */
    private static String inLiteral(String literal) {
        Matcher call = (SECRET_NAME.matcher(literal).find() ? CALL_IN_LITERAL : CALL_WITHOUT_COLLECTION)
                .matcher(literal);
        return call.find() ? literal.substring(0, call.start()) + "s3([HIDDEN]'" : literal;
    }

    /** With their white space, up to the closing parenthesis. */
    private static List<String> arguments(String text, int from) {
        List<String> arguments = new ArrayList<>();
        Matcher sign = PUNCTUATION.matcher(text).region(from, text.length());
        int start = from;
        for (int depth = 0; sign.find();) {
            char c = text.charAt(sign.start());
            depth += c == '(' || c == '[' ? 1 : c == ')' || c == ']' ? -1 : 0;
            if (depth < 0 || (depth == 0 && c == ',')) {
                arguments.add(text.substring(start, sign.start()));
                start = sign.end();
            }
            if (depth < 0) {
                return arguments;
            }
        }
        arguments.add(text.substring(start));
        return arguments;
    }

    private static List<String> hidden(List<String> arguments) {
        int lastSecret = credentialCount(arguments.stream()
                .takeWhile(argument -> !NAMED.matcher(argument).matches())
                .map(argument -> argument.strip().replaceAll("^'|'$", ""))
                .toList());
        List<String> shown = new ArrayList<>();
        for (String argument : arguments) {
            Matcher named = NAMED.matcher(argument);
            if (named.matches() && SecretText.isSecret(named.group(2))) {
                shown.add(named.group(1) + HIDDEN);
            } else if (shown.size() >= 2 && shown.size() <= lastSecret) {
                shown.add(" " + HIDDEN);
            } else {
                shown.add(IN_URL.matcher(argument).replaceAll("[HIDDEN]"));
            }
        }
        return shown;
    }
}

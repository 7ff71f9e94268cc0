package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** A pattern for the names of topics in which {@code *} stands for any text, such as {@code shop.public.*}. Immutable. */
public record TopicGlob(String text) {
    /**
     * Checks the pattern.
     *
     * @throws UserException BAD_ARGUMENTS (36) if it is empty, too long, or has a character other than {@code *} that no topic's name can
     *     have
     */
    public TopicGlob {
        if (!text.matches("[\\w.*-]{1,249}")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Name the topics as in 'shop.public.*', where * stands for any text, and not as "
                            + SqlText.string(text));
        }
    }

    public static boolean isGlob(String topic) {
        return topic.contains("*");
    }

    /** Returns the glob as a regular expression, in the form that the setting {@code kafka_topic_list} takes. */
    public String pattern() {
        return "^" + text.replace(".", "\\.").replaceAll("\\*+", ".*") + "$";
    }

    /** Returns the glob of which {@link #pattern} has made this regular expression. */
    static String textOf(String pattern) {
        return pattern.replaceAll("^\\^|\\$$", "").replaceAll("(?<!\\\\)\\.\\*", "*").replace("\\.", ".");
    }

    /**
     * Returns a topic's name without the fixed prefix of the pattern that matches it, to name the topic's table. For the topic {@code
     * shop.public.orders} and the pattern of {@code shop.public.*}, that is {@code orders}.
     *
     * @param patterns regular expressions, as {@link #pattern} makes them
     */
    static String ownPart(String topic, List<String> patterns) {
        int length = patterns.stream()
                .map(pattern -> pattern.replaceFirst("^\\^((?:[\\w-]+\\\\\\.)*).*", "$1").replace("\\", ""))
                .filter(prefix -> prefix.endsWith(".") && topic.startsWith(prefix) && prefix.length() < topic.length())
                .mapToInt(String::length)
                .max()
                .orElse(0);
        return topic.substring(length);
    }
}

package io.millrace.ingest.settings;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** What {@code kafka_topic_list} means where, as in librdkafka, a name that begins with {@code ^} is a pattern. */
public final class TopicPattern {
    private TopicPattern() {}

    public static boolean isPattern(String listed) {
        return listed.startsWith("^");
    }

    /**
     * Matches the whole name of each topic that is listed or that a listed pattern finds.
     *
     * @throws UserException BAD_ARGUMENTS (36): a pattern cannot be read
     */
    public static Pattern of(Collection<String> listed) {
        // A pattern of librdkafka's may end before the name does.
        return Pattern.compile(listed.stream()
                .map(each -> isPattern(each) ? ".*?(?:" + checked(each) + ").*" : Pattern.quote(each))
                .collect(Collectors.joining("|")));
    }

    private static String checked(String pattern) {
        try {
            return Pattern.compile(pattern).pattern();
        } catch (PatternSyntaxException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "kafka_topic_list has the pattern '" + pattern
                    + "', which cannot be read: " + e.getDescription(), e);
        }
    }
}

package io.millrace.pipelines.mirror;

import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** Topics by a name in which {@code *} stands for any text, such as {@code shop.public.*}. Pure. */
public record TopicGlob(String text) {
    /** @throws UserException BAD_ARGUMENTS (36) */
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

    /** As {@code kafka_topic_list} has it. */
    public String pattern() {
        return "^" + text.replace(".", "\\.").replaceAll("\\*+", ".*") + "$";
    }

    /** What is left of a topic without the words that all topics of a pattern begin with. */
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

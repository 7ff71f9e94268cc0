package io.millrace.formats.debezium;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/**
 * Converts between records and the JSON text in which they are stored as settings of a Kafka table. A mirror, which is a table that follows
 * a source table, keeps its state that way. Components that are null, 0 or false are left out. Thread-safe.
 */
public final class SettingJson {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .withConfigOverride(long.class, SettingJson::leaveOutDefault)
            .withConfigOverride(boolean.class, SettingJson::leaveOutDefault)
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    private SettingJson() {}

    private static void leaveOutDefault(MutableConfigOverride type) {
        type.setIncludeAsProperty(
                JsonInclude.Value.construct(JsonInclude.Include.NON_DEFAULT, JsonInclude.Include.ALWAYS));
    }

    public static String text(Record value) {
        return JSON.valueToTree(value).toString();
    }

    /**
     * Parses the JSON text of a table's setting into a record.
     *
     * @param setting the setting's name, for the error message
     * @throws UserException BAD_ARGUMENTS (36) if the text is not the JSON of such a record
     */
    public static <T extends Record> T parse(String setting, String text, Class<T> type) {
        try {
            T value = JSON.readValue(text, type);
            if (value != null) {
                return value;
            }
            throw new UserException(ErrorCode.BAD_ARGUMENTS, setting + " is null");
        } catch (JsonProcessingException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    setting + " is written by Millrace, and cannot be read: " + e.getOriginalMessage(), e);
        }
    }
}

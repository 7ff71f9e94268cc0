package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.OptionalInt;

/** Schemas that are not in the data. Formats open no file or socket: they ask {@link FormatSettings#schemas()}. Any thread. */
public interface ExternalSchemas {
    /** Has no schemas. */
    ExternalSchemas NONE = new ExternalSchemas() {
        @Override
        public Registry registry(FormatSettings settings) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "A schema registry cannot be used here");
        }

        @Override
        public String readFile(String path) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The schema file " + path + " cannot be used here");
        }
    };

    /** One schema registry. Answers are cached, but a call is too slow for each message. */
    interface Registry {
        /**
         * Throws {@code DecoderUnavailableException} if the registry is unreachable, slow or refuses the node. A format lets that pass.
         *
         * @throws UserException INCORRECT_DATA (117) if the registry says that it has no such schema, with an
         *         {@link UnknownSchemaException} as its cause
         */
        RegisteredSchema fetch(SchemaId id);

        /**
         * The id of the latest version of a subject, which is never cached. Empty if the registry knows no such subject.
         *
         * @throws UserException on any failure
         */
        default OptionalInt latestId(String subject) {
            return OptionalInt.empty();
        }

        /**
         * Adds a schema to a subject, unless it is there already, and returns its id.
         *
         * @throws UserException on any failure
         */
        int register(String subject, String type, String text);
    }

    /**
     * The registry in {@code format_avro_schema_registry_url}. Contacts nobody.
     *
     * @throws UserException the URL is missing, malformed, or not allowed for this user
     */
    Registry registry(FormatSettings settings);

    /**
     * The present text of a file.
     *
     * @param path relative to the node's {@code format_schema_path}
     * @throws UserException FILE_DOESNT_EXIST (107), CANNOT_OPEN_FILE (76), or BAD_ARGUMENTS (36) for a path outside that directory
     */
    String readFile(String path);

    /** Grows with each SYSTEM DROP FORMAT SCHEMA CACHE. A caller that caches a schema then reloads it. Fast enough for each message. */
    default long generation() {
        return 0;
    }

    /** For a thread with other work: {@link Registry#fetch} gives up soon, while its request goes on. */
    default ExternalSchemas withoutWaiting() {
        return this;
    }
}

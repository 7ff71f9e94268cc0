package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.BlockStream;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** SOURCE(FILE): a file on this node. Links below {@code user_files_path} are followed: only an administrator can put them there. */
record DictionaryFile(DictionaryDefinition meaning, ServerDefaults server) implements DictionarySource {
    /** Changes when the file is written or replaced. */
    private record Version(FileTime modifiedAt, long sizeBytes, @Nullable Object fileKey) {}

    @Override
    public void check() {
        meaning.requireOptions(meaning.clauses().source(), "Source", Set.of("PATH", "FORMAT")::contains, _ -> false);
        DecodedRows.check(meaning, "PATH");
    }

    @Override
    public Optional<Need> need() {
        return Optional.of(Need.source(Privilege.READ, Privilege.FILE));
    }

    @Override
    public String text() {
        return "File: " + writtenPath() + ", " + DecodedRows.format(meaning);
    }

    @Override
    public Optional<Object> version(Reading reading) {
        try {
            BasicFileAttributes file = Files.readAttributes(path(), BasicFileAttributes.class);
            if (!file.isRegularFile()) {
                throw new UserException(ErrorCode.CANNOT_OPEN_FILE, path() + " is not a regular file");
            }
            return Optional.of(new Version(file.lastModifiedTime(), file.size(), file.fileKey()));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public BlockStream open(Reading reading) {
        // A file that an earlier release read must still load, or the views that ask the dictionary stall.
        FormatSettings formats = server.formats().with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, "ignore");
        return DecodedRows.of(meaning, formats, reading.context(), () -> Files.newInputStream(path()),
                this::unreadable);
    }

    private String writtenPath() {
        return meaning.clauses().source().option("PATH").orElseThrow();
    }

    private Path path() {
        return server.files().user().resolve(writtenPath(), ErrorCode.PATH_ACCESS_DENIED);
    }

    private UserException unreadable(IOException e) {
        return e instanceof NoSuchFileException
                ? new UserException(ErrorCode.FILE_DOESNT_EXIST, "File " + path() + " does not exist", e)
                : new UserException(ErrorCode.CANNOT_OPEN_FILE, "File " + path() + " cannot be read: "
                        + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()), e);
    }
}

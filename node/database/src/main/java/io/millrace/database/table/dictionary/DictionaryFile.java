package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The file of a dictionary on this node. Used for one load. */
final class DictionaryFile {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final StreamDecoder.Limits LIMITS = new StreamDecoder.Limits(65_536, 4 << 20,
            StreamDecoder.Limits.DEFAULT.rowSizeBytes());

    private final DictionaryDefinition meaning;
    private final Path path;
    private boolean isAtEnd;

    /** Changes when the file is written or replaced. */
    record Version(FileTime modifiedAt, long sizeBytes, @Nullable Object fileKey) {}

    /** @param directory absolute and normalized. Links in it are followed: only an administrator can put them there. */
    DictionaryFile(DictionaryDefinition meaning, Path directory) {
        this.meaning = meaning;
        try {
            this.path = directory.resolve(meaning.filePath()).normalize();
        } catch (InvalidPathException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The PATH is not valid: " + e.getMessage(), e);
        }
        if (!path.startsWith(directory)) {
            throw new UserException(ErrorCode.PATH_ACCESS_DENIED,
                    "File " + meaning.filePath() + " is outside user_files_path (" + directory + ")");
        }
    }

    Version version() {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            if (!file.isRegularFile()) {
                throw new UserException(ErrorCode.CANNOT_OPEN_FILE, path + " is not a regular file");
            }
            return new Version(file.lastModifiedTime(), file.size(), file.fileKey());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    KeyedRows read(FormatSettings defaults, QueryContext context) {
        FormatSettings settings = context.settings().formats(defaults);
        Schema schema = meaning.schema();
        StreamDecoder decoder = new StreamDecoder(meaning.fileFormat(), schema, settings, LIMITS,
                () -> new BlockBuilder(schema, 1024, null), null);
        try (InputStream in = Files.newInputStream(path)) {
            return KeyedRows.read(meaning.table().fullName(),
                    SmallRows.of(schema, () -> nextBlock(in, decoder, context), () -> {}),
                    meaning.keys(), meaning.keepsLastRow(), context.allowance());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private Optional<Block> nextBlock(InputStream in, StreamDecoder decoder, QueryContext context) {
        byte[] chunk = new byte[CHUNK_BYTES];
        BlockBuilder block = decoder.next();
        try {
            while (block == null && !isAtEnd) {
                context.checkRunning();
                int length = in.read(chunk);
                isAtEnd = length < 0;
                if (isAtEnd) {
                    decoder.finish();
                } else {
                    decoder.feed(chunk, 0, length);
                }
                block = decoder.next();
            }
        } catch (IOException e) {
            throw unreadable(e);
        }
        return Optional.ofNullable(block).map(BlockBuilder::build);
    }

    private UserException unreadable(IOException e) {
        return e instanceof NoSuchFileException
                ? new UserException(ErrorCode.FILE_DOESNT_EXIST, "File " + path + " does not exist", e)
                : new UserException(ErrorCode.CANNOT_OPEN_FILE, "File " + path + " cannot be read: "
                        + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()), e);
    }
}

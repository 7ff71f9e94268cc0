package io.millrace.storage.object;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The objects below one directory or prefix, which need not exist yet. A key is a relative path with {@code /}. A reader sees every write
 * and deletion that has returned. For any thread; calls block, and an interrupt ends them with a failure.
 * <p>
 * Every failure, also of a stream, is a {@link UserException} that names the object and the cause. The store has already retried transient
 * failures.
 */
public interface ObjectStore extends AutoCloseable {
    /** An absolute path or a URL, without credentials. It does not depend on how the user has spelt the place. */
    String location();

    /** @param expectedBytes about how large it will be, to choose buffers; it may become larger */
    ObjectWriter create(String key, long expectedBytes);

    /** As {@link #create}, but the commit fails if the key exists by then. Only S3 also distinguishes two commits of the same moment. */
    default ObjectWriter createNew(String key, long expectedBytes) {
        ObjectWriter writer = create(key, expectedBytes);
        return new ObjectWriter() {
            @Override
            public void write(ByteBuffer bytes) {
                writer.write(bytes);
            }

            @Override
            public void commit() {
                if (find(key).isPresent()) {
                    throw new UserException(ErrorCode.CANNOT_OPEN_FILE,
                            "Cannot write " + location() + "/" + key + ": somebody else has written it meanwhile");
                }
                writer.commit();
            }

            @Override
            public void close() {
                writer.close();
            }
        };
    }

    /** Writes a small object, durably. Before it is visible, all that this instance has committed or deleted is durable too. */
    void put(String key, byte[] bytes);

    /**
     * As {@link #put}, unless the key exists. Of several callers, one wins.
     *
     * @param bytes must differ from those of other callers, because they identify the winner after a lost reply
     */
    boolean putIfAbsent(String key, byte[] bytes);

    /** Makes all that this instance has committed or deleted durable. */
    void sync();

    Optional<StoredObject> find(String key);

    /** The bytes from an offset on, unbuffered; empty if there is no such object. */
    Optional<InputStream> open(String key, long offset);

    /** As {@link #open(String, long)}, but it ends after {@code lengthBytes}. S3 gets one request, and sends no more. */
    default Optional<InputStream> open(String key, long offset, long lengthBytes) {
        return open(key, offset).map(rest -> new FirstBytes(rest, lengthBytes));
    }

    /**
     * Visits all objects below a folder, at any depth and in no order, without holding them in memory.
     *
     * @param folder a key with a final {@code /}, or empty for all
     */
    void list(String folder, Consumer<StoredObject> visitor);

    /**
     * Visits the objects whose keys begin so, until the visitor returns false. S3 lists no others.
     *
     * @param isDeep whether the rest of a key may have a {@code /}
     */
    default void listFrom(String start, boolean isDeep, Predicate<StoredObject> visitor) {
        AtomicBoolean goesOn = new AtomicBoolean(true);
        list(start.substring(0, start.lastIndexOf('/') + 1), each -> {
            if (goesOn.get() && each.key().startsWith(start)
                    && (isDeep || each.key().indexOf('/', start.length()) < 0)) {
                goesOn.set(visitor.test(each));
            }
        });
    }

    /** The names directly in a folder, sorted. Those of folders end with {@code /}. */
    List<String> children(String folder);

    /** A key that does not exist is no failure. After a failure, any of the objects may be gone. */
    void delete(List<String> keys);

    /** Removes what writers below a folder have left without a commit, also those of other processes that are still at work. */
    default void discardUnfinished(String folder) {
        discardUnfinished(folder, _ -> true);
    }

    /** @param isChosen is asked with the names that {@link #unfinished} gives */
    void discardUnfinished(String folder, Predicate<String> isChosen);

    /** What writers below a folder have begun and not committed. In S3, each has the key that it is to get. */
    List<String> unfinished(String folder);

    @Override
    void close();

    /** All of a small object. One of more than 64 MiB is refused. */
    default Optional<byte[]> get(String key) {
        int maxBytes = 64 << 20;
        return open(key, 0).map(stream -> {
            try (stream) {
                byte[] bytes = stream.readNBytes(maxBytes + 1);
                if (bytes.length > maxBytes) {
                    throw new UserException(ErrorCode.CANNOT_READ_ALL_DATA,
                            location() + "/" + key + " should be small, but has more than " + maxBytes + " bytes");
                }
                return bytes;
            } catch (IOException e) {
                throw new UserException(ErrorCode.CANNOT_READ_ALL_DATA,
                        "Cannot read " + location() + "/" + key + ": " + e.getMessage(), e);
            }
        });
    }

    /** A range within an object that was found or listed. It fails if the object has changed or gone since. */
    default byte[] readUnchanged(StoredObject object, long offset, int lengthBytes) {
        String name = location() + "/" + object.key();
        try (InputStream range = open(object.key(), offset, lengthBytes).orElseGet(InputStream::nullInputStream)) {
            byte[] bytes = range.readNBytes(lengthBytes);
            if (bytes.length < lengthBytes || !find(object.key()).equals(Optional.of(object))) {
                throw new IOException("it has changed or gone since it was listed");
            }
            return bytes;
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_READ_ALL_DATA, "Cannot read " + name + ": " + e.getMessage(), e);
        }
    }

    /** Returns the key, or refuses one that could lead out of the store. */
    static String checked(String key) {
        for (String step : key.split("/", -1)) {
            if (step.isEmpty() || step.equals(".") || step.equals("..")
                    || step.chars().anyMatch(each -> each < ' ' || each == '\\')) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "'" + key + "' is not allowed as the name of a file:"
                        + " no step may be empty, '.' or '..', or have a backslash or a control character");
            }
        }
        return key;
    }

    /** As {@link #checked}, for a folder. */
    static String checkedFolder(String folder) {
        if (!folder.isEmpty() && !folder.endsWith("/")) {
            throw new IllegalArgumentException("a folder ends with '/': " + folder);
        }
        return folder.isEmpty() ? "" : checked(folder.substring(0, folder.length() - 1)) + "/";
    }
}

package io.millrace.storage.object;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every store does. */
public abstract class ObjectStoreContract {
    protected final String folder = UUID.randomUUID().toString();
    protected ObjectStore store;

    protected abstract ObjectStore open(String name);

    @BeforeEach
    final void openStore() {
        store = open(folder);
    }

    @AfterEach
    final void closeStore() {
        store.close();
    }

    protected static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    protected final List<String> keys(String below) {
        List<String> keys = new ArrayList<>();
        store.list(below, each -> keys.add(each.key()));
        return keys;
    }

    @Test
    final void whatIsMissingIsEmpty() {
        assertThat(store.get("a/b")).isEmpty();
        assertThat(store.find("a")).isEmpty();
        assertThat(store.open("a", 3)).isEmpty();
        assertThat(keys("")).isEmpty();
        assertThat(store.children("a/")).isEmpty();
        store.delete(List.of("a", "b/c"));
    }

    @Test
    final void aLargeObjectAppearsWithItsCommitAndIsReadFromAnyOffset() throws IOException {
        byte[] all = new byte[(11 << 20) + 17];
        new Random(1).nextBytes(all);
        try (ObjectWriter writer = store.create("parts/large", 100)) {
            for (int at = 0; at < all.length; at += 700_001) {
                writer.write(ByteBuffer.wrap(all, at, Math.min(700_001, all.length - at)));
            }
            assertThat(keys("")).isEmpty();
            writer.commit();
        }
        assertThat(store.find("parts/large").orElseThrow().sizeBytes()).isEqualTo(all.length);
        for (int offset : new int[] {0, all.length - 5, all.length}) {
            try (InputStream read = store.open("parts/large", offset).orElseThrow()) {
                assertThat(Arrays.mismatch(read.readAllBytes(), Arrays.copyOfRange(all, offset, all.length)))
                        .isNegative();
            }
        }
    }

    @Test
    final void aRangeEndsWithItsLengthOrWithTheObject() throws IOException {
        store.put("a", bytes("0123456789"));
        assertThat(List.of(range(0, 3), range(4, 1), range(4, 0), range(7, 3), range(7, Long.MAX_VALUE), range(10, 2),
                range(12, 2))).containsExactly("012", "4", "", "789", "789", "", "");
        assertThat(store.open("b", 0, 1)).isEmpty();
    }

    private String range(long offset, long lengthBytes) throws IOException {
        try (InputStream read = store.open("a", offset, lengthBytes).orElseThrow()) {
            return new String(read.readAllBytes(), UTF_8);
        }
    }

    @Test
    final void aWriterWithoutACommitLeavesTheOldObject() {
        store.put("a", bytes("old"));
        try (ObjectWriter writer = store.create("a", 3)) {
            writer.write(ByteBuffer.wrap(bytes("new")));
        }
        assertThat(store.get("a")).hasValue(bytes("old"));
        assertThat(store.children("")).containsExactly("a");
    }

    @Test
    final void theFirstConditionalWriterWins() {
        assertThat(store.putIfAbsent("lock", bytes("first"))).isTrue();
        assertThat(store.putIfAbsent("lock", bytes("second"))).isFalse();
        assertThat(store.get("lock")).hasValue(bytes("first"));
    }

    @Test
    final void listsAndDeletesMoreThanAPageAndLeavesNeighboursAlone() {
        List<String> many = IntStream.range(0, 7).mapToObj(i -> "a/b/" + i + " +ü%20").toList();
        many.forEach(key -> store.put(key, new byte[0]));
        store.put("ab", bytes("x"));
        try (ObjectStore neighbour = open(folder + "2")) {
            neighbour.put("theirs", bytes("x"));
        }
        assertThat(keys("a/")).containsExactlyInAnyOrderElementsOf(many);
        assertThat(store.children("")).containsExactly("a/", "ab");
        assertThat(store.find("a")).isEmpty();
        assertThat(store.get(many.getFirst())).hasValue(new byte[0]);
        store.delete(many);
        assertThat(keys("")).containsExactly("ab");
    }

    @Test
    final void noKeyLeadsOut() {
        for (String key : List.of("../a", "/etc/a", "a//b", "a/./b", "", "a\\..\\b", "a\0")) {
            assertThatThrownBy(() -> store.get(key)).as(key)
                    .isInstanceOf(UserException.class)
                    .hasMessageContaining("not allowed");
        }
    }

    @Test
    final void aListingMayBeginInsideANameAndEndEarly() {
        List.of("d/a", "d/b1", "d/b2", "d/b3", "d/b4", "d/b5/x").forEach(key -> store.put(key, bytes(key)));
        List<StoredObject> found = new ArrayList<>();
        store.listFrom("d/b", false, found::add);
        assertThat(found).extracting(StoredObject::key).containsExactlyInAnyOrder("d/b1", "d/b2", "d/b3", "d/b4");
        StoredObject first = found.getFirst();
        store.listFrom("d/b", true, each -> !found.add(each));
        assertThat(found).hasSize(5);

        assertThat(store.readUnchanged(first, 1, 2)).isEqualTo(bytes("/b"));
        store.put(first.key(), bytes("other"));
        assertThatThrownBy(() -> store.readUnchanged(first, 1, 2)).hasMessageContaining("has changed or gone");
    }

    @Test
    final void namesAreListedAsTheyWereWritten() {
        List<String> names = List.of("a b", "a%20b", "a&b=c", "a+b");
        names.forEach(name -> store.put(name + "/" + name, bytes("x")));
        assertThat(store.children("")).isEqualTo(names.stream().map(name -> name + "/").toList());
        assertThat(keys(""))
                .containsExactlyInAnyOrderElementsOf(names.stream().map(name -> name + "/" + name).toList());
    }

    @Test
    final void ofTwoWritersOfANewKeyTheLaterFails() {
        try (ObjectWriter early = store.createNew("a", 0); ObjectWriter late = store.createNew("a", 0)) {
            early.write(ByteBuffer.wrap(bytes("one")));
            late.write(ByteBuffer.wrap(bytes("two")));
            early.commit();
            assertThatThrownBy(late::commit).hasMessageContaining("somebody else has written it");
        }
        assertThat(store.get("a")).hasValue(bytes("one"));
    }
}

package io.millrace.ingest.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

final class NetworkReceiveTest {
    @Test
    void takesThePlaceOfTheLibrarysClassWithTheSameMembers() throws Exception {
        assertThat(origin(NetworkReceive.class).toString()).isEqualTo(origin(AnswerLimit.class).toString());
        try (URLClassLoader library = new URLClassLoader(new URL[] {origin(Selector.class), origin(Logger.class)},
                ClassLoader.getPlatformClassLoader())) {
            assertThat(members(NetworkReceive.class))
                    .containsExactlyInAnyOrderElementsOf(members(library.loadClass(NetworkReceive.class.getName())));
        }
    }

    private static URL origin(Class<?> loaded) {
        return loaded.getProtectionDomain().getCodeSource().getLocation();
    }

    private static List<String> members(Class<?> loaded) {
        return Stream
                .<Member[]> of(loaded.getDeclaredConstructors(), loaded.getDeclaredMethods(),
                        loaded.getDeclaredFields())
                .flatMap(Stream::of)
                .filter(member -> !Modifier.isPrivate(member.getModifiers()) && !member.isSynthetic())
                .map(Object::toString)
                .toList();
    }
}

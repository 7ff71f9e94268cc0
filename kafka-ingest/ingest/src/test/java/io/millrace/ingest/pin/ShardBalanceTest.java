package io.millrace.ingest.pin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.settings.ShardShare;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class ShardBalanceTest {
    private static final List<TopicPartition> SIX = partitions(6);

    private final Map<String, MemberTerms> terms = new HashMap<>();
    private Map<String, List<TopicPartition>> owned = Map.of();

    private static List<TopicPartition> partitions(int count) {
        return IntStream.range(0, count).mapToObj(p -> new TopicPartition("t", p)).toList();
    }

    private static MemberTerms pinned(String shard) {
        return new MemberTerms(shard, true, false, ShardShare.ALL);
    }

    private void round(List<TopicPartition> all, Map<TopicPartition, String> homes) {
        List<ShardBalance.Member> members = new ArrayList<>();
        terms.forEach((id, its) -> members
                .add(new ShardBalance.Member(id, Set.of("t"), Set.copyOf(owned.getOrDefault(id, List.of())), 1, its)));
        Map<String, List<TopicPartition>> next = ShardBalance.assign(members, all, homes);
        members.forEach(owner -> next.forEach(
                (id, given) -> assertThat(id.equals(owner.id()) || given.stream().noneMatch(owner.owned()::contains))
                        .as("nothing is given away that another member still has")
                        .isTrue()));
        owned = next;
    }

    private List<Integer> of(String member) {
        return owned.get(member).stream().map(TopicPartition::partition).sorted().toList();
    }

    @Test
    void aNewShardGetsOnlyWhatHasNoHomeAndANewReplicaItsShare() {
        Map<TopicPartition, String> homes = new HashMap<>();
        SIX.subList(0, 4).forEach(each -> homes.put(each, "01"));
        terms.put("a", pinned("01"));
        round(SIX, homes);
        terms.putAll(Map.of("b", pinned("02"), "c", pinned("01")));
        round(SIX, homes);
        round(SIX, homes);

        assertThat(of("b")).containsExactly(4, 5);
        assertThat(of("a")).hasSize(2);
        assertThat(of("c")).hasSize(2);
    }

    @Test
    void numbersChooseAndWhatNobodyMayReadIsParked() {
        terms.put("a", new MemberTerms("01", false, false, new ShardShare("01", 3)));
        terms.put("b", new MemberTerms("02", false, false, new ShardShare("02", 3)));
        round(SIX, Map.of());

        assertThat(of("a")).containsExactly(0, 2, 3);
        assertThat(of("b")).containsExactly(1, 4, 5);
    }

    @Test
    void anyGroupSettlesWithEverythingAssignedAndEvenWithinWhatIsAllowed() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<TopicPartition> all = partitions(1 + random.nextInt(20));
            Map<TopicPartition, String> homes = new HashMap<>();
            all.stream().filter(_ -> random.nextBoolean()).forEach(each -> homes.put(each, "0" + random.nextInt(4)));
            terms.remove("m" + random.nextInt(6));
            terms.put("m" + random.nextInt(6),
                    new MemberTerms("0" + random.nextInt(3), true, random.nextInt(8) == 0, ShardShare.ALL));
            IntStream.range(0, 3).forEach(_ -> round(all, homes));
            Map<String, List<TopicPartition>> settled = owned;
            round(all, homes);

            Map<String, Long> loads = new HashMap<>();
            owned.forEach((id, given) -> loads.put(id, given.stream().filter(each -> allows(id, each, homes)).count()));
            assertThat(owned.values().stream().flatMap(List::stream)).as("seed %s", seed)
                    .containsExactlyInAnyOrderElementsOf(all);
            owned.forEach((id, given) -> {
                assertThat(given).containsExactlyInAnyOrderElementsOf(settled.get(id));
                given.forEach(each -> assertThat(terms.keySet().stream().filter(other -> allows(other, each, homes)))
                        .allMatch(other -> allows(id, each, homes) && loads.get(id) <= loads.get(other) + 1));
            });
        }
    }

    private boolean allows(String member, TopicPartition partition, Map<TopicPartition, String> homes) {
        return terms.get(member).allow(partition.partition(), Optional.ofNullable(homes.get(partition)));
    }

    @Test
    void termsAreThoseOfTheGoldenFile() throws IOException {
        MemberTerms told = new MemberTerms("02", true, false, new ShardShare("02", 3));
        try (InputStream in = getClass().getResourceAsStream("kafka-member-v1.txt")) {
            String file = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(MemberTerms.CODEC.text(told)).isEqualTo(file);
            assertThat(MemberTerms.CODEC.parse(file, "m")).isEqualTo(told);
        }
    }
}

package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.log.PartFact;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.tier.PolicyVolume;
import io.millrace.storage.tier.StoragePolicies;
import io.millrace.storage.tier.StoragePolicy;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The storage policy, disks and volumes that a table names, and what they mean on this node. Under a policy that the node lacks, every
 * name means the data directory. Pure.
 */
public record StorageNames(TableEntry table, StoragePolicies configured) {
    static final String DEFAULT = "default";
    private static final String POLICY = TableSetting.STORAGE_POLICY.settingName();
    private static final String DISK = TableSetting.DISK.settingName();
    /** A format whose arguments are the table and the names. */
    static final String WARNING = "Table {} names {}, but this node has no such storage in S3: the rows stay in the data"
            + " directory";

    /** The policy of the table; empty if the node cannot follow it. Only MergeTree tables have one. */
    public Optional<StoragePolicy> policy() {
        if (!table.kind().has(TableKind.Feature.PARTS)) {
            return Optional.empty();
        }
        return setting(DISK).map(disk -> Optional.ofNullable(configured.disks().get(disk)).map(StoragePolicy::of))
                .orElseGet(() -> Optional.ofNullable(configured.policies().get(writtenPolicy())));
    }

    /** The disk for rows that the table gets from a backup, another shard or another table. */
    public TargetDisk targetDisk() {
        return new TargetDisk(policy().stream()
                .flatMap(policy -> policy.disks().stream())
                .flatMap(disk -> disk.cold().stream())
                .toList());
    }

    String policyName() {
        return policy().filter(StoragePolicy::hasColdDisk).map(StoragePolicy::name).orElseGet(this::writtenPolicy);
    }

    private String writtenPolicy() {
        return setting(POLICY).orElse(setting(DISK).isPresent() ? DEFAULT : configured.defaultName());
    }

    /** Those of its TTL, in order. */
    List<String> volumes() {
        return moves().filter(StorageNames::isToVolume).map(DdlStatement.TtlDestination.Move::name).toList();
    }

    /** The disk of a part, as the table's policy calls it. */
    String diskOf(PartFact part) {
        return diskOf(part.coldDisk());
    }

    String diskOf(Optional<String> coldDisk) {
        return coldDisk.map(disk -> policy().flatMap(policy -> policy.nameOf(disk)).orElse(disk)).orElse(DEFAULT);
    }

    /** Empty if the rule moves nothing on this node. */
    public Optional<PolicyVolume> destination(DdlStatement.TtlDestination.Move rule) {
        return policy().flatMap(policy -> policy.destination(isToVolume(rule), rule.name()));
    }

    /**
     * Where a statement moves parts. The disk {@code default} is always one, so that parts can be brought back under any policy.
     *
     * @throws UserException UNKNOWN_DISK (479), UNKNOWN_VOLUME (548), UNKNOWN_POLICY (478)
     */
    public PolicyVolume destination(boolean isVolume, String name) {
        StoragePolicy policy = policy().orElse(StoragePolicy.DEFAULT);
        Optional<PolicyVolume> found = policy.destination(isVolume, name)
                .or(() -> StoragePolicy.DEFAULT.destination(false, name).filter(_ -> !isVolume));
        if (found.isEmpty() && policy().isEmpty() && !settings().toList().isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_POLICY, "Table " + table.name() + " names "
                    + settings().findFirst().orElseThrow() + ", which this node cannot follow. Define it in"
                    + " storage_configuration, and restart the node");
        }
        return found.orElseThrow(
                () -> unknown(isVolume ? ErrorCode.UNKNOWN_VOLUME : ErrorCode.UNKNOWN_DISK, policy, isVolume, name));
    }

    /**
     * Refuses a rule whose destination the table's policy lacks. Ask it only before a statement is logged: other nodes, and later
     * configurations, have to take the table as it is.
     *
     * @param before the table as it was, whose rules are not checked again under the same policy
     */
    public void check(Optional<TableEntry> before) {
        List<DdlStatement.TtlDestination.Move> known = before.map(old -> new StorageNames(old, configured))
                .filter(old -> old.policy().equals(policy()))
                .map(old -> old.moves().toList())
                .orElse(List.of());
        policy().ifPresent(policy -> moves()
                .filter(rule -> !rule.ifExists() && !known.contains(rule) && destination(rule).isEmpty())
                .findFirst()
                .ifPresent(rule -> {
                    throw unknown(ErrorCode.BAD_TTL_EXPRESSION, policy, isToVolume(rule), rule.name());
                }));
    }

    private static UserException unknown(ErrorCode code, StoragePolicy policy, boolean isVolume, String name) {
        return new UserException(code, "No such " + (isVolume ? "volume " : "disk ") + SqlText.string(name)
                + " in storage policy " + SqlText.string(policy.name()) + ". It has " + policy.destinations(isVolume)
                        .stream()
                        .map(each -> SqlText.string(each.name()))
                        .collect(Collectors.joining(", ")));
    }

    /** Empty unless the table expects other storage than it gets. */
    public Optional<String> warning() {
        boolean isTiered = policy().filter(StoragePolicy::hasColdDisk).isPresent();
        String names = Stream
                .concat(isTiered ? Stream.empty() : settings(),
                        moves().filter(move -> !isTiered || (destination(move).isEmpty() && !move.ifExists()))
                                .flatMap(move -> unlessDefault(move.kind(), move.name())))
                .distinct()
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? Optional.empty()
                : Optional.of(WARNING.replace("{}", "%s").formatted(table.name(), names));
    }

    private Stream<String> settings() {
        return Stream.concat(
                setting(POLICY).isPresent() || table.kind().has(TableKind.Feature.PARTS)
                        ? unlessDefault(POLICY, writtenPolicy())
                        : Stream.empty(),
                setting(DISK).stream().flatMap(name -> unlessDefault(DISK, name)));
    }

    private Optional<String> setting(String name) {
        return Optional.ofNullable(Settings.texts(table.storage().settings()).get(name))
                .filter(text -> !text.isEmpty());
    }

    private static Stream<String> unlessDefault(String kind, String name) {
        return name.isEmpty() || name.equals(DEFAULT) ? Stream.empty()
                : Stream.of(kind.toLowerCase(Locale.ROOT) + " " + SqlText.string(name));
    }

    private static boolean isToVolume(DdlStatement.TtlDestination.Move rule) {
        return rule.kind().equals("VOLUME");
    }

    private Stream<DdlStatement.TtlDestination.Move> moves() {
        return table.storage()
                .ttl()
                .stream()
                .flatMap(rule -> rule.destination() instanceof DdlStatement.TtlDestination.Move move ? Stream.of(move)
                        : Stream.empty());
    }
}

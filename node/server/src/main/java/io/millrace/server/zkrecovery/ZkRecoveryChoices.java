package io.millrace.server.zkrecovery;

import io.millrace.sql.syntax.SecretText;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The operator's answers to what the disks cannot tell. A plan is carried out only when all its questions have one.
 *
 * @param run     the ON CLUSTER statements that a shard runs from their start, as {@code number@shard}
 * @param skipped those that a shard leaves out
 */
public record ZkRecoveryChoices(Set<String> run, Set<String> skipped, boolean allowsDuplicates) {
    static final ZkRecoveryChoices NONE = new ZkRecoveryChoices(Set.of(), Set.of(), false);

    public ZkRecoveryChoices {
        run = Set.copyOf(run);
        skipped = Set.copyOf(skipped);
        if (!Collections.disjoint(run, skipped)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "--run and --skip name the same statement");
        }
    }

    /** Returns a sentence for each of the plan's questions that has no answer, which names the option that gives one. */
    List<String> missingFor(ZkRecoveryPlan.Doubts doubts) {
        List<String> missing = new ArrayList<>();
        doubts.statements().forEach((name, sql) -> {
            if (!run.contains(name) && !skipped.contains(name)) {
                missing.add("Look whether the shard has run " + SecretText.hide(sql) + ", and add --skip " + name
                        + " if it has, or else --run " + name + ".");
            }
        });
        if (doubts.mayDoubleRows() && !allowsDuplicates) {
            missing.add(
                    "Rows may be there twice afterwards, as the warnings say. To accept that, add --allow-duplicates.");
        }
        return missing;
    }

    /** @throws UserException BAD_ARGUMENTS (36) if a question has no answer */
    void requireFor(ZkRecoveryPlan.Doubts doubts) {
        List<String> missing = missingFor(doubts);
        if (!missing.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "ZooKeeper is not changed until you have chosen, with millrace admin recover --apply. "
                            + String.join(" ", missing));
        }
    }
}

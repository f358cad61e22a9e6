package io.covey.bucket;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.session.SessionTable;
import io.covey.protocol.QoS;
import java.util.List;

/**
 * Decides whether a batch must be synced before its results are used [durable before ack].
 *
 * <p>A batch needs no sync only if its effects stay with its sender. If a power loss takes it away, the bucket rejects
 * the sender's next batch, which ends the sender's incarnation and closes its connections.
 */
final class SyncRules {
    private SyncRules() {}

    /** Returns whether the commands may be lost. Call it before the batch is applied. */
    static boolean mayLose(Batch batch, SessionTable sessions) {
        List<Command> commands = batch.commands();
        for (int i = 0; i < commands.size(); i++) {
            if (!mayLose(commands.get(i), sessions)) {
                return false;
            }
        }
        return true;
    }

    private static boolean mayLose(Command command, SessionTable sessions) {
        return switch (command.type()) {
            case ACKNOWLEDGE -> isClient(((Command.Acknowledge) command).clientId());
            case FETCH -> isClient(((Command.Fetch) command).clientId());
            case WITHHOLD -> isClient(((Command.Withhold) command).clientId());
            case RESERVE_CLIENT_ID -> true; // as durable as the CONNECT that it follows
            case RECONCILE, RECORD_EVENTS -> true; // reading the events syncs them
            case FINISH_RETAINED -> true; // the next connection would only search again
            case SETTLE_LOANS ->
                ((GroupCommand.Settle) command).reports().stream().allMatch(LoanReport::onlyCompletes);
            case OPEN_SESSION -> {
                Command.OpenSession open = (Command.OpenSession) command;
                yield open.expirySeconds() == 0
                        && open.will() == null
                        && open.client() == null
                        && open.aliases().isEmpty()
                        && sessions.storesNothingFor(open.clientId());
            }
            case CLOSE_SESSION -> {
                Command.CloseSession close = (Command.CloseSession) command;
                yield close.reason() == null && sessions.storesNothingFor(close.clientId());
            }
            default -> false;
        };
    }

    /** A sink's target remembers the sequences that it has received, so a later row must never reuse one. */
    private static boolean isClient(String clientId) {
        return SessionKind.of(clientId) == SessionKind.CLIENT;
    }

    /** @param mayLose the result of {@link #mayLose(Batch, SessionTable)} */
    static SyncNeed of(Batch batch, boolean mayLose, BatchResult result) {
        List<Command> commands = batch.commands();
        for (int i = 0, count = commands.size(); i < count; i++) {
            Command command = commands.get(i);
            // The most frequent command needs no check of its recipients, whose QoS is at most the message's.
            if (command instanceof Command.Append append && append.message().qos() != QoS.EXACTLY_ONCE) {
                continue;
            }
            if (changesQos2State(command) || sendsQos2(result.results().get(i))) {
                return SyncNeed.QOS_2_STATE; // [exactly once]
            }
        }
        return mayLose && staysWithSender(batch, result) ? SyncNeed.NONE : SyncNeed.DATA;
    }

    private static boolean staysWithSender(Batch batch, BatchResult result) {
        return !result.routes().changed()
                && result.outbox().isEmpty()
                && result.loans().stream().allMatch(loan -> loan.shard().equals(batch.sender()));
    }

    private static boolean changesQos2State(Command command) {
        return switch (command.type()) {
            case RECEIVE_QOS2, RELEASE_QOS2, RECORD_FREE_IDS -> true;
            case ACKNOWLEDGE -> ((Command.Acknowledge) command).received().length > 0;
            case SETTLE_LOANS ->
                ((GroupCommand.Settle) command).reports().stream().anyMatch(report -> report.transferred().length > 0);
            default -> false;
        };
    }

    private static boolean sendsQos2(Result result) {
        return switch (result.type()) {
            case APPENDED -> hasQos2Recipient(((Result.Appended) result).recipients());
            case REDIRECTED -> sendsQos2(((Result.Redirected) result).others());
            case TRANSFER_RESULT -> hasQos2Recipient(((Result.TransferResult) result).recipients());
            case DISPATCHED -> hasQos2Entry(((Result.Dispatched) result).entries());
            case WITHHELD -> ((Result.Withheld) result).coversQos2(); // or a sent message would count as unsent
            case SESSION_OPENED -> hasQos2Entry(((Result.SessionOpened) result).entries());
            default -> false;
        };
    }

    private static boolean hasQos2Recipient(List<Result.Recipient> recipients) {
        for (int i = 0; i < recipients.size(); i++) {
            if (recipients.get(i).qos() == QoS.EXACTLY_ONCE) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasQos2Entry(List<QueueEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).qos() == QoS.EXACTLY_ONCE) {
                return true;
            }
        }
        return false;
    }
}

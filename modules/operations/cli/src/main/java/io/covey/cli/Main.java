package io.covey.cli;

import io.covey.cli.files.AccessCommand;
import io.covey.cli.files.PasswordCommand;
import io.covey.cli.files.RuleCommand;
import io.covey.cli.kubernetes.KubernetesCommand;
import io.covey.cli.kubernetes.UpgradeCheck;
import io.covey.cli.messages.RecallCommand;
import io.covey.cli.messages.TopicCommands;
import io.covey.cli.mosquitto.ImportCommand;
import io.covey.cli.operator.AclCommand;
import io.covey.cli.operator.AuditCommand;
import io.covey.cli.operator.BanCommand;
import io.covey.cli.operator.ClientCommands;
import io.covey.cli.operator.ClusterCommands;
import io.covey.cli.operator.DashboardCommand;
import io.covey.cli.operator.DeadLettersCommand;
import io.covey.cli.operator.DelayedPublishCommand;
import io.covey.cli.operator.DrainCommand;
import io.covey.cli.operator.GroupsCommand;
import io.covey.cli.operator.HealthCommand;
import io.covey.cli.operator.RebalanceCommand;
import io.covey.cli.operator.RemoveNodeCommand;
import io.covey.cli.operator.RolesCommand;
import io.covey.cli.operator.SessionsCommand;
import io.covey.cli.operator.SinksCommand;
import io.covey.cli.operator.SourcesCommand;
import io.covey.cli.operator.StatusCommands;
import io.covey.cli.operator.TenantsCommand;
import io.covey.cli.operator.TokensCommand;
import io.covey.cli.operator.UsersCommand;
import io.covey.cli.operator.ValidationsCommand;
import io.covey.cli.report.BugReportCommand;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.storage.StorageCommands;
import io.covey.cli.terminal.ConfigurationOptions;
import io.covey.cli.terminal.Terminal;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.config.Spelling;
import io.covey.observability.BuildInfo;
import io.covey.server.ServerProcess;
import io.covey.storage.StorageException;
import io.covey.wire.AddressMissingException;
import io.covey.wire.ListenerFailure;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The entry point of the {@code covey} command. A usage or configuration error is reported in one line, with exit
 * status 2.
 */
@Command(name = "covey", description = "A clustered MQTT broker.")
public final class Main {
    private static final int OPERATOR_ERROR = 2;
    private static final int COMMON_PARALLELISM_MIN = 4;
    private static final int EDIT_DISTANCE_MAX = 2;

    private static final List<Class<?>> COMMANDS = List.of(
            StartCommand.class,
            CheckCommand.class,
            ImportCommand.class,
            HealthCommand.class,
            StatusCommands.StatusCommand.class,
            BugReportCommand.class,
            DrainCommand.class,
            RebalanceCommand.class,
            RemoveNodeCommand.class,
            SessionsCommand.class,
            SinksCommand.class,
            SourcesCommand.class,
            DeadLettersCommand.class,
            StatusCommands.BridgesCommand.class,
            ClientCommands.ClientsCommand.class,
            ClientCommands.ClientCommand.class,
            ClientCommands.ExplainCommand.class,
            ClientCommands.QueueCommand.class,
            ClientCommands.KickCommand.class,
            ClusterCommands.TopCommand.class,
            ClusterCommands.RejectionsCommand.class,
            ClusterCommands.ConfigurationCommand.class,
            ClusterCommands.LogLevelCommand.class,
            ClusterCommands.ReloadCommand.class,
            ClusterCommands.TraceCommand.class,
            TopicCommands.SubscriptionsCommand.class,
            TopicCommands.RetainedCommand.class,
            TopicCommands.PublishCommand.class,
            TopicCommands.SubscribeCommand.class,
            UsersCommand.class,
            RolesCommand.class,
            AclCommand.class,
            BanCommand.class,
            DelayedPublishCommand.class,
            RecallCommand.class,
            TokensCommand.class,
            DashboardCommand.class,
            GroupsCommand.class,
            TenantsCommand.class,
            ValidationsCommand.class,
            AuditCommand.class,
            StatusCommands.ExportCommand.class,
            PasswordCommand.class,
            AccessCommand.class,
            RuleCommand.class,
            StorageCommands.DoctorCommand.class,
            StorageCommands.BackupCommand.class,
            StorageCommands.RestoreCommand.class,
            KubernetesCommand.class,
            ClassArchiveCommand.class,
            AutoComplete.GenerateCompletion.class);

    private Main() {}

    /** Runs a command. Exits the process if the command fails. */
    public static void main(String[] args) {
        // On a two-core machine the common pool has parallelism 1, and every asynchronous Hazelcast response then
        // starts a new thread. The property must be set before the pool is first used.
        if (System.getProperty("java.util.concurrent.ForkJoinPool.common.parallelism") == null) {
            System.setProperty(
                    "java.util.concurrent.ForkJoinPool.common.parallelism", Integer.toString(COMMON_PARALLELISM_MIN));
        }
        DnsCacheSettings.apply();
        TlsCompatibility.apply();
        Terminal.escapeStandardStreams();
        int status = commandLine(args).execute(args);
        ManagementClient.stopAll();
        if (status != 0) {
            System.exit(status);
        }
    }

    /**
     * Builds the parser with only the command named by the first argument, if there is one. Introspecting all commands
     * takes longer than starting a node.
     */
    public static CommandLine commandLine(String[] args) {
        List<Class<?>> named = COMMANDS.stream()
                .filter(command -> args.length > 0 && name(command).equals(args[0]))
                .toList();
        boolean isEnough = named.size() == 1 && named.get(0) != AutoComplete.GenerateCompletion.class;
        return commandLine(isEnough ? named : COMMANDS);
    }

    private static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    public static CommandLine commandLine() {
        return commandLine(COMMANDS);
    }

    private static CommandLine commandLine(List<Class<?>> commands) {
        CommandLine commandLine = new CommandLine(new Main());
        commands.forEach(command -> commandLine.addSubcommand(name(command), command));
        withHelp(commandLine);
        commandLine.getSubcommands().values().stream().distinct().forEach(Main::withHelp);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setExpandAtFiles(false); // a payload, a client id or a password may start with @
        commandLine.setExecutionExceptionHandler((exception, command, parsed) -> {
            String error = usageError(exception);
            if (error == null) {
                exception.printStackTrace(Terminal.escaping(command.getErr()));
                return CommandLine.ExitCode.SOFTWARE;
            }
            Terminal.escaping(command.getErr()).println("covey: " + error);
            // The systemd unit restarts after any status but OPERATOR_ERROR.
            return unwrap(exception) instanceof AddressMissingException
                    ? CommandLine.ExitCode.SOFTWARE
                    : OPERATOR_ERROR;
        });
        commandLine.setParameterExceptionHandler((error, arguments) -> {
            CommandLine command = error.getCommandLine();
            String name = command.getCommandSpec().qualifiedName();
            Terminal.escaping(command.getErr()).println("covey: " + typingError(error) + "; see " + name + " --help");
            return OPERATOR_ERROR;
        });
        return commandLine;
    }

    private static void withHelp(CommandLine command) {
        command.getCommandSpec().mixinStandardHelpOptions(true).version("covey " + BuildInfo.running());
    }

    private static String typingError(CommandLine.ParameterException error) {
        if (!(error instanceof CommandLine.UnmatchedArgumentException unmatched)) {
            return invalidValue(error);
        }
        CommandLine command = error.getCommandLine();
        if (command.getParent() == null && !unmatched.isUnknownOption()) {
            String typed = unmatched.getUnmatched().get(0);
            String near = Spelling.nearest(typed, command.getSubcommands().keySet(), EDIT_DISTANCE_MAX);
            return "unknown command '" + typed + "'" + (near.isEmpty() ? "" : "; did you mean " + near + "?");
        }
        List<String> near = unmatched.getSuggestions();
        return firstLine(error.getMessage()) + (near.isEmpty() ? "" : "; did you mean " + near.get(0) + "?");
    }

    /** Describes an invalid number or choice without Java's type names. */
    private static String invalidValue(CommandLine.ParameterException error) {
        CommandLine.Model.ArgSpec argument = error.getArgSpec();
        if (argument == null || !(error.getCause() instanceof CommandLine.TypeConversionException)) {
            return firstLine(error.getMessage());
        }
        String name =
                argument instanceof CommandLine.Model.OptionSpec option ? option.longestName() : argument.paramLabel();
        String prefix = name + ": '" + error.getValue() + "' is not allowed; expected ";
        Class<?> type = argument.type();
        if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .map(choice -> choice.toString().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(", ", prefix + "one of ", ""));
        }
        boolean isNumber =
                List.of(int.class, long.class, Integer.class, Long.class).contains(type);
        return isNumber ? prefix + "a whole number" : firstLine(error.getMessage());
    }

    private static String firstLine(@Nullable String message) {
        return String.valueOf(message).lines().findFirst().orElse("");
    }

    private static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static @Nullable String usageError(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause instanceof ConfigurationException
                        || cause instanceof AddressMissingException
                        || cause instanceof ListenerFailure
                        || cause instanceof StorageException
                ? cause.getMessage()
                : null;
    }

    /** Implements {@code covey start}. */
    @Command(name = "start", description = "Runs one node in the foreground until SIGTERM.")
    static final class StartCommand implements Runnable {
        @CommandLine.Mixin
        ConfigurationOptions options = new ConfigurationOptions();

        @Option(names = "--print-config", description = "print the effective configuration before starting")
        boolean printConfiguration;

        @Override
        public void run() {
            if (ForkJoinPool.commonPool().getParallelism() < COMMON_PARALLELISM_MIN) {
                throw new ConfigurationException("the JVM's common pool has parallelism "
                        + ForkJoinPool.commonPool().getParallelism() + "; start it with "
                        + "-Djava.util.concurrent.ForkJoinPool.common.parallelism=" + COMMON_PARALLELISM_MIN
                        + " or more");
            }
            Configuration configuration = options.load();
            Logger log = LoggerFactory.getLogger(
                    Main.class); // not static, because the other commands start faster without initializing logging
            ServerProcess process = new ServerProcess(configuration);
            log.info("{}", options.source().description());
            if (printConfiguration) {
                System.out.print(configuration.describe());
            }
            Runnable reload = process.enableReload(() -> options.source().path(), options::load);
            if (!Signals.on("HUP", reload)) {
                log.warn("reload on SIGHUP is disabled, because the process ignores the signal (as under nohup);"
                        + " use `covey reload`");
            }
            for (String signal : List.of("TERM", "INT")) {
                Signals.on(signal, () -> process.stopBecause("SIG" + signal));
            }
            Runtime.getRuntime().addShutdownHook(new Thread(process::shutDown, "covey-shutdown"));
            process.run();
        }
    }

    /** Implements {@code covey check}. */
    @Command(name = "check", description = "Validates the configuration and prints the effective values.")
    static final class CheckCommand implements Callable<Integer> {
        @CommandLine.Spec
        CommandLine.Model.@Nullable CommandSpec spec;

        @CommandLine.Mixin
        ManagementAddress node = new ManagementAddress();

        @CommandLine.Option(
                names = "--running",
                description = "before an upgrade: also check the overrides, users, roles, tokens and disk usage of the"
                        + " running node; needs the operate role")
        boolean running;

        @CommandLine.Option(
                names = "--start-plugins",
                description = "also start and stop the plugins, which may conflict with a running node; by default they"
                        + " are only loaded and configured")
        boolean startPlugins;

        @CommandLine.Option(
                names = "--file-only",
                description = "check only the keys and values in the file, one by one; for a machine without the"
                        + " node's variables, certificates and other files")
        boolean fileOnly;

        @CommandLine.Option(
                names = "--upgrade",
                paramLabel = "DIR",
                description =
                        "for the Helm chart's hook: also check the release in this directory against the running pods")
        @Nullable
        Path upgrade;

        @Override
        public Integer call() throws InterruptedException {
            if (node.hasExplicitOptions() && !running) {
                throw new ConfigurationException("--management, --credentials and --ca-file need --running");
            }
            if (fileOnly) {
                checkFile();
            } else {
                checkAll();
            }
            if (upgrade != null) {
                UpgradeCheck.run(upgrade, warning -> Terminal.err(spec).println("covey: " + warning));
            }
            return CommandLine.ExitCode.OK;
        }

        private void checkFile() {
            ConfigurationOptions options = node.configurationOptions();
            Path file = options.source().path();
            if (file == null || startPlugins || running || !options.assignments.isEmpty()) {
                throw new ConfigurationException(
                        "--file-only needs a configuration file, and excludes --set, --running and --start-plugins");
            }
            ConfigurationLoader.checkEntries(file)
                    .forEach(warning -> Terminal.err(spec).println("covey: " + warning));
            Terminal.out(spec)
                    .println(
                            "the keys and values in " + file + " are valid; the files that they name were not checked");
            Terminal.out(spec).flush();
        }

        private void checkAll() throws InterruptedException {
            ConfigurationOptions options = node.configurationOptions();
            Configuration configuration = options.load();
            List<String> warnings = ServerProcess.check(configuration, startPlugins);
            configuration.warnings().forEach(warning -> Terminal.err(spec).println("covey: " + warning));
            warnings.forEach(warning -> Terminal.err(spec).println("covey: " + warning));
            Terminal.out(spec).println("# " + options.source().description());
            Terminal.out(spec).print(configuration.describe());
            Terminal.out(spec).flush();
            List<String> notes = running
                    ? UpgradeAdvice.ofRunningNode(configuration, node.client(UpgradeAdvice.TIMEOUT))
                    : UpgradeAdvice.ofConfiguration(configuration);
            notes.forEach(note -> Terminal.out(spec).println("# " + note));
            Terminal.out(spec).flush();
        }
    }
}

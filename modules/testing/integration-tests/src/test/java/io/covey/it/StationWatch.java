package io.covey.it;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Notes in which order several nodes come by some of their methods. A thread that comes by one stands still until that is noted, so the order is
 * that of cause and effect across nodes, too.
 */
final class StationWatch implements AutoCloseable {
    private final List<String> stations;
    private final List<VirtualMachine> nodes = new ArrayList<>();
    private final List<String> passed = new ArrayList<>();

    /** @param stations {@code Class.method}, without packages */
    StationWatch(List<String> stations) {
        this.stations = stations;
    }

    /** Watches the node whose debugger's port this is. */
    void attach(int port) throws IOException, IllegalConnectorArgumentsException {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.transport().name().equals("dt_socket"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments.get("hostname").setValue("127.0.0.1");
        arguments.get("port").setValue(String.valueOf(port));
        VirtualMachine node = connector.attach(arguments);
        nodes.add(node);
        for (ReferenceType type : node.allClasses()) {
            if (type.name().startsWith("io.covey.")) {
                String simpleName = type.name().substring(type.name().lastIndexOf('.') + 1);
                type.methods().stream()
                        .filter(method -> !method.isAbstract() && stations.contains(simpleName + "." + method.name()))
                        .forEach(method -> stopAt(node, method));
            }
        }
        Thread notes = new Thread(() -> note(node), "notes of " + port);
        notes.setDaemon(true);
        notes.start();
    }

    private static void stopAt(VirtualMachine node, Method method) {
        BreakpointRequest request = node.eventRequestManager().createBreakpointRequest(method.location());
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        request.enable();
    }

    private void note(VirtualMachine node) {
        try {
            while (true) {
                EventSet events = node.eventQueue().remove();
                for (Event event : events) {
                    if (event instanceof BreakpointEvent stop) {
                        Method method = stop.location().method();
                        String type = method.declaringType().name();
                        add(type.substring(type.lastIndexOf('.') + 1) + "." + method.name());
                    }
                }
                events.resume();
            }
        } catch (VMDisconnectedException | InterruptedException closed) {
            // The watch is over.
        }
    }

    private synchronized void add(String station) {
        passed.add(station);
    }

    /** What was passed so far, in order. */
    synchronized List<String> passed() {
        return List.copyOf(passed);
    }

    @Override
    public void close() {
        nodes.forEach(VirtualMachine::dispose);
    }
}

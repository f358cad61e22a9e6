package io.covey.it;

import io.covey.it.Device.Surroundings;

/** What devices are made with. */
enum DeviceMake {
    PAHO_JAVA_3(false, PahoV3Device::new),
    PAHO_JAVA_5(false, PahoV5Device::new),
    HIVEMQ(false, HiveMqDevice::new),
    PAHO_PYTHON(
            false,
            around ->
                    ScriptDevice.run(ScriptDevice.resource(""), ExternalTools.pahoPython(), "paho-device.py", around)),
    MQTTJS_NODE(false, around -> ScriptDevice.run(ExternalTools.mqttJs(), "node", "mqttjs-device.js", around)),
    MQTTJS_BROWSER(true, DevicePage::open),
    MOSQUITTO(false, around -> {
        ExternalTools.requireMosquittoClients();
        return ScriptDevice.run(ScriptDevice.resource(""), "sh", "mosquitto-device.sh", around);
    });

    /** Wakes a device up. */
    private interface Maker {
        Device wake(Surroundings around) throws Exception;
    }

    final boolean overWebSocket;
    private final Maker maker;

    DeviceMake(boolean overWebSocket, Maker maker) {
        this.overWebSocket = overWebSocket;
        this.maker = maker;
    }

    Device wake(Surroundings around) throws Exception {
        return maker.wake(around);
    }
}

// A gateway with MQTT.js; see OrdinarySetUpsTest.
const mqtt = require('node:module').createRequire(`${process.cwd()}/`)('mqtt');

const [port, clientId, username, password, filters, topics] = process.argv.slice(2);
const client = mqtt.connect({host: '127.0.0.1', port: Number(port), clientId, username, password, clean: false,
  will: {topic: `state/${clientId}/will`, payload: 'offline', qos: 1}});
client.on('connect', () => client.subscribe(filters.split(','), {qos: 1}));
client.on('error', console.error);
client.on('message', (topic) => {
  for (const each of [...topic === 'plant/start' ? topics.split(',') : [], `state/${clientId}/got/${topic}`]) {
    client.publish(each, 'x', {qos: 1});
  }
});

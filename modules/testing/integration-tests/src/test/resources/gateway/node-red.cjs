// A gateway that is a flow of Node-RED, without its editor; see OrdinarySetUpsTest.
const fs = require('node:fs');
const RED = require('node:module').createRequire(`${process.cwd()}/`)('node-red');

const [port, clientid, user, password, filters, topics] = process.argv.slice(2);
const func = `const topics = msg.topic === 'plant/start' ? ${JSON.stringify(topics.split(','))} : [];
  return [[...topics, 'state/${clientid}/got/' + msg.topic].map((topic) => ({topic, payload: 'x'}))];`;
const flow = [
  {id: 'tab', type: 'tab'},
  {id: 'broker', type: 'mqtt-broker', broker: '127.0.0.1', port, clientid, autoConnect: true, protocolVersion: '4',
    keepalive: '60', cleansession: false, willTopic: `state/${clientid}/will`, willPayload: 'offline', willQos: '1'},
  ...filters.split(',').map((topic, i) => ({id: `in${i}`, type: 'mqtt in', z: 'tab', broker: 'broker', topic, qos: '1',
    datatype: 'utf8', wires: [['reply']]})),
  {id: 'reply', type: 'function', z: 'tab', func, outputs: 1, wires: [['out']]},
  {id: 'out', type: 'mqtt out', z: 'tab', broker: 'broker', topic: '', qos: '1', wires: []},
];
const userDir = fs.mkdtempSync(`${process.cwd()}/flows-`);
fs.writeFileSync(`${userDir}/flows.json`, JSON.stringify(flow));
fs.writeFileSync(`${userDir}/flows_cred.json`, JSON.stringify({broker: {user, password}}));
RED.init({userDir, flowFile: 'flows.json', credentialSecret: false, httpAdminRoot: false, httpNodeRoot: false,
  telemetry: {enabled: false, updateNotification: false}});
RED.start();

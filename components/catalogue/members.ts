import { nodeFailures } from '../../lib/contract/cluster-health.ts';
import { count } from './words.ts';

/** Adding, replacing and removing nodes. */
export const membersText = {
  add: 'Add a node',
  replace: 'Replace',
  replaceNode: (node: string) => `Replace ${node}`,
  remove: 'Remove',
  removeNode: (node: string) => `Remove ${node}`,
  failed: 'Nothing was changed',
  unknownTitle: 'This may or may not have happened',
  unknown: 'The response did not arrive in time. Check the list of members before you try again.',
  voters: (n: number) => count(n, 'voter', 'voters'),

  adding: {
    title: 'Add a node',
    lead: 'Add the node here, then start it. It copies the data while the cluster keeps working, and gets a vote once it has caught up.',
    majority: (voters: number, spare: number, spareNow: number) =>
      spare > spareNow
        ? `There will be ${voters} voting nodes. That tolerates ${nodeFailures(spare)}.`
        : `There will be ${voters} voting nodes. That tolerates no more failures than now: three or five are best.`,
    id: 'Name',
    idHint: 'The value of its id setting.',
    peer: 'Peer address',
    peerHint: 'Host and port where the other nodes can reach it, such as node4.example.com:8444.',
    url: 'Public address',
    urlHint: 'Base URL where clients can reach it, such as https://node4.example.com:8443.',
    taken: (node: string) => `${node} is already a member.`,
    submit: 'Add node',
    submitting: 'Adding',
  },

  replacing: {
    title: (node: string) => `Replace ${node}?`,
    how: 'Replacement',
    disk: 'The same node with an empty disk',
    diskMeaning: 'Its disk was lost, wiped or damaged.',
    diskBody: (node: string) =>
      `The old ${node} leaves at once, and the cluster waits for a new one with the same name and addresses. Never start the node with its old disk again: it would be rejected.`,
    diskAlive: (node: string) => `${node} is still running with its current disk. Stop it first.`,
    node: 'Another node',
    nodeMeaning: 'It moves to another machine.',
    nodeBody: (node: string) =>
      `${node} keeps voting until the new node has caught up. Then they switch in one step, and ${node} stops by itself.`,
    submit: 'Replace node',
    submitting: 'Replacing',
  },

  removing: {
    title: (node: string) => `Remove ${node} for good?`,
    body: (node: string) =>
      `${node} leaves the cluster and stops by itself. Its current disk cannot rejoin, but a new, empty node with the same name can.`,
    leads: (node: string) => `${node} is the leader, so another node takes over first. Saving pauses for a moment.`,
    here: (node: string) => `${node} serves this page. Continue on another node:`,
    left: (voters: number, spare: number) =>
      voters === 0
        ? 'It is the only voting node: without it, there is no cluster.'
        : spare === 0
          ? `${count(voters, 'voting node remains', 'voting nodes remain')}. That tolerates no node failures: if one stops, so does saving.`
          : `${count(voters, 'voting node remains', 'voting nodes remain')}. That tolerates ${nodeFailures(spare)}.`,
    noVote: 'It has no vote, so saving is not affected.',
    confirm: (node: string) => `Type ${node} to confirm`,
    submit: 'Remove',
    submitting: 'Removing',
    done: (node: string) => `${node} is removed.`,
  },

  joining: {
    title: (node: string, replaces: string | null) =>
      replaces === null ? `${node} is joining` : `${node} is joining, to take the place of ${replaces}`,
    steps: {
      added: 'Added to the cluster',
      awaited: 'Start the node with an empty data directory and the same cluster secret as the others',
      came: 'Started and connected',
      silent: 'It was connected, but no longer responds: check its log',
      copying: (behind: number | null) =>
        behind === null || behind === 0 ? 'Copying data' : `Copying data: ${count(behind, 'entry', 'entries')} to go`,
      copied: 'Up to date',
      votes: 'Voting: it counts towards majorities',
    },
    command: 'Command to run on the new machine',
    commandHint: 'Confman must be installed there. Pass the cluster secret in CONFMAN_CLUSTER_SECRET or with --cluster-secret-file.',
    copy: 'Copy',
    copied: 'Copied',
    copyFailed: 'Select the command and copy it',
    progress: (node: string) => `Progress of ${node}`,
    reserve: 'If the cluster already has the maximum number of voting nodes, the new one remains a standby without a vote.',
    close: 'You can close this dialog: the page keeps showing the progress.',
  },
} as const;

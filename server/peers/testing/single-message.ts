/** Encodes Raft messages one by one, without the frame that the transport puts around them. */
import type { Message } from '../../raft/types.ts';
import { ByteReader, ByteWriter } from '../bytes.ts';
import { messageBytes, readMessage, writeMessage } from '../codec.ts';

export function encodeMessage(message: Message): Uint8Array {
  const writer = new ByteWriter(Buffer.allocUnsafeSlow(messageBytes(message)));
  writeMessage(writer, message);
  return writer.buffer;
}

/** @throws WireError */
export function decodeMessage(bytes: Uint8Array): Message {
  const reader = new ByteReader(new Uint8Array(bytes));
  const message = readMessage(reader);
  reader.end();
  return message;
}

/** A Protobuf schema is either `.proto` source or, from serializers other than Java's, a FileDescriptorProto in base64. */

/** Source always contains a character that base64 lacks. Tools may break base64 into lines. */
export function isSerializedDescriptor(schema: string): boolean {
  return /^[A-Za-z0-9]/.test(schema) && !/[^A-Za-z0-9+/=\r\n]/.test(schema)
}

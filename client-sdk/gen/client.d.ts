import * as $protobuf from "protobufjs/minimal.js";
import Long = require("long");

/** Namespace ledgerline. */
export namespace ledgerline {

    /** Namespace client. */
    namespace client {

        /** Namespace v1. */
        namespace v1 {

            /**
             * Properties of a ClientHello.
             * @deprecated Use ledgerline.client.v1.ClientHello.$Properties instead.
             */
            interface IClientHello extends ledgerline.client.v1.ClientHello.$Properties {
            }

            /** Represents a ClientHello. */
            class ClientHello {

                /**
                 * Constructs a new ClientHello.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ClientHello.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ClientHello cluster. */
                cluster: string;

                /** ClientHello protocolMin. */
                protocolMin: number;

                /** ClientHello protocolMax. */
                protocolMax: number;

                /** ClientHello client. */
                client: string;

                /**
                 * Creates a new ClientHello instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ClientHello instance
                 */
                static create(properties: ledgerline.client.v1.ClientHello.$Shape): ledgerline.client.v1.ClientHello & ledgerline.client.v1.ClientHello.$Shape;
                static create(properties?: ledgerline.client.v1.ClientHello.$Properties): ledgerline.client.v1.ClientHello;

                /**
                 * Encodes the specified ClientHello message. Does not implicitly {@link ledgerline.client.v1.ClientHello.verify|verify} messages.
                 * @param message ClientHello message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ClientHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ClientHello message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ClientHello & ledgerline.client.v1.ClientHello.$Shape} ClientHello
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ClientHello & ledgerline.client.v1.ClientHello.$Shape;
            }

            namespace ClientHello {

                /** Properties of a ClientHello. */
                interface $Properties {

                    /** ClientHello cluster */
                    cluster?: string;

                    /** ClientHello protocolMin */
                    protocolMin?: number;

                    /** ClientHello protocolMax */
                    protocolMax?: number;

                    /** ClientHello client */
                    client?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ClientHello. */
                type $Shape = ledgerline.client.v1.ClientHello.$Properties;
            }

            /**
             * Properties of a ServerHello.
             * @deprecated Use ledgerline.client.v1.ServerHello.$Properties instead.
             */
            interface IServerHello extends ledgerline.client.v1.ServerHello.$Properties {
            }

            /** Represents a ServerHello. */
            class ServerHello {

                /**
                 * Constructs a new ServerHello.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ServerHello.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ServerHello cluster. */
                cluster: string;

                /** ServerHello node. */
                node: string;

                /** ServerHello incarnation. */
                incarnation: string;

                /** ServerHello protocol. */
                protocol: number;

                /** ServerHello version. */
                version: string;

                /**
                 * Creates a new ServerHello instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ServerHello instance
                 */
                static create(properties: ledgerline.client.v1.ServerHello.$Shape): ledgerline.client.v1.ServerHello & ledgerline.client.v1.ServerHello.$Shape;
                static create(properties?: ledgerline.client.v1.ServerHello.$Properties): ledgerline.client.v1.ServerHello;

                /**
                 * Encodes the specified ServerHello message. Does not implicitly {@link ledgerline.client.v1.ServerHello.verify|verify} messages.
                 * @param message ServerHello message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ServerHello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServerHello message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ServerHello & ledgerline.client.v1.ServerHello.$Shape} ServerHello
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ServerHello & ledgerline.client.v1.ServerHello.$Shape;
            }

            namespace ServerHello {

                /** Properties of a ServerHello. */
                interface $Properties {

                    /** ServerHello cluster */
                    cluster?: string;

                    /** ServerHello node */
                    node?: string;

                    /** ServerHello incarnation */
                    incarnation?: string;

                    /** ServerHello protocol */
                    protocol?: number;

                    /** ServerHello version */
                    version?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ServerHello. */
                type $Shape = ledgerline.client.v1.ServerHello.$Properties;
            }

            /** LockMode enum. */
            enum LockMode {

                /** LOCK_MODE_UNSPECIFIED value */
                LOCK_MODE_UNSPECIFIED = 0,

                /** LOCK_MODE_WRITE value */
                LOCK_MODE_WRITE = 1,

                /** LOCK_MODE_READ value */
                LOCK_MODE_READ = 2,

                /** LOCK_MODE_APPEND value */
                LOCK_MODE_APPEND = 3
            }

            /**
             * Properties of a Lock.
             * @deprecated Use ledgerline.client.v1.Lock.$Properties instead.
             */
            interface ILock extends ledgerline.client.v1.Lock.$Properties {
            }

            /** Represents a Lock. */
            class Lock {

                /**
                 * Constructs a new Lock.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Lock.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Lock mode. */
                mode: ledgerline.client.v1.LockMode;

                /** Lock name. */
                name: Uint8Array;

                /**
                 * Creates a new Lock instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Lock instance
                 */
                static create(properties: ledgerline.client.v1.Lock.$Shape): ledgerline.client.v1.Lock & ledgerline.client.v1.Lock.$Shape;
                static create(properties?: ledgerline.client.v1.Lock.$Properties): ledgerline.client.v1.Lock;

                /**
                 * Encodes the specified Lock message. Does not implicitly {@link ledgerline.client.v1.Lock.verify|verify} messages.
                 * @param message Lock message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Lock.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Lock message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Lock & ledgerline.client.v1.Lock.$Shape} Lock
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Lock & ledgerline.client.v1.Lock.$Shape;
            }

            namespace Lock {

                /** Properties of a Lock. */
                interface $Properties {

                    /** Lock mode */
                    mode?: ledgerline.client.v1.LockMode;

                    /** Lock name */
                    name?: Uint8Array;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Lock. */
                type $Shape = ledgerline.client.v1.Lock.$Properties;
            }

            /**
             * Properties of a Delta.
             * @deprecated Use ledgerline.client.v1.Delta.$Properties instead.
             */
            interface IDelta extends ledgerline.client.v1.Delta.$Properties {
            }

            /** Represents a Delta. */
            class Delta {

                /**
                 * Constructs a new Delta.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Delta.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Delta put. */
                put: (ledgerline.client.v1.Delta.Put|null);

                /** Delta delete. */
                delete: (Uint8Array|null);

                /** Delta record. */
                record: (Uint8Array|null);

                /** Delta change. */
                change?: ("put"|"delete"|"record");

                /**
                 * Creates a new Delta instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Delta instance
                 */
                static create(properties: ledgerline.client.v1.Delta.$Shape): ledgerline.client.v1.Delta & ledgerline.client.v1.Delta.$Shape;
                static create(properties?: ledgerline.client.v1.Delta.$Properties): ledgerline.client.v1.Delta;

                /**
                 * Encodes the specified Delta message. Does not implicitly {@link ledgerline.client.v1.Delta.verify|verify} messages.
                 * @param message Delta message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Delta.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Delta message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Delta & ledgerline.client.v1.Delta.$Shape} Delta
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Delta & ledgerline.client.v1.Delta.$Shape;
            }

            namespace Delta {

                /** Properties of a Delta. */
                interface $Properties {

                    /** Delta put */
                    put?: (ledgerline.client.v1.Delta.Put.$Properties|null);

                    /** Delta delete */
                    "delete"?: (Uint8Array|null);

                    /** Delta record */
                    record?: (Uint8Array|null);

                    /** Delta change */
                    change?: ("put"|"delete"|"record");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a Delta. */
                type $Shape = {
                  put?: ledgerline.client.v1.Delta.Put.$Shape|null;
                  "delete"?: Uint8Array|null;
                  record?: Uint8Array|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ change?: undefined; put?: null; "delete"?: null; record?: null }|{ change?: "put"; put: ledgerline.client.v1.Delta.Put.$Shape; "delete"?: null; record?: null }|{ change?: "delete"; put?: null; "delete": Uint8Array; record?: null }|{ change?: "record"; put?: null; "delete"?: null; record: Uint8Array })
                );

                /**
                 * Properties of a Put.
                 * @deprecated Use ledgerline.client.v1.Delta.Put.$Properties instead.
                 */
                interface IPut extends ledgerline.client.v1.Delta.Put.$Properties {
                }

                /** Represents a Put. */
                class Put {

                    /**
                     * Constructs a new Put.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.Delta.Put.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Put key. */
                    key: Uint8Array;

                    /** Put value. */
                    value: Uint8Array;

                    /**
                     * Creates a new Put instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Put instance
                     */
                    static create(properties: ledgerline.client.v1.Delta.Put.$Shape): ledgerline.client.v1.Delta.Put & ledgerline.client.v1.Delta.Put.$Shape;
                    static create(properties?: ledgerline.client.v1.Delta.Put.$Properties): ledgerline.client.v1.Delta.Put;

                    /**
                     * Encodes the specified Put message. Does not implicitly {@link ledgerline.client.v1.Delta.Put.verify|verify} messages.
                     * @param message Put message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.Delta.Put.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Put message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.Delta.Put & ledgerline.client.v1.Delta.Put.$Shape} Put
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Delta.Put & ledgerline.client.v1.Delta.Put.$Shape;
                }

                namespace Put {

                    /** Properties of a Put. */
                    interface $Properties {

                        /** Put key */
                        key?: Uint8Array;

                        /** Put value */
                        value?: Uint8Array;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Put. */
                    type $Shape = ledgerline.client.v1.Delta.Put.$Properties;
                }
            }

            /**
             * Properties of a Transaction.
             * @deprecated Use ledgerline.client.v1.Transaction.$Properties instead.
             */
            interface ITransaction extends ledgerline.client.v1.Transaction.$Properties {
            }

            /** Represents a Transaction. */
            class Transaction {

                /**
                 * Constructs a new Transaction.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Transaction.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Transaction type. */
                type: string;

                /** Transaction header. */
                header: number;

                /** Transaction locks. */
                locks: ledgerline.client.v1.Lock[];

                /** Transaction generatedKey. */
                generatedKey: (Uint8Array|null);

                /** Transaction namedKey. */
                namedKey: (Uint8Array|null);

                /** Transaction seen. */
                seen: (number|null);

                /** Transaction data. */
                data: Uint8Array;

                /** Transaction deltas. */
                deltas: ledgerline.client.v1.Delta[];

                /** Transaction commitBefore. */
                commitBefore: (number|null);

                /** Transaction accountOperations. */
                accountOperations: ledgerline.client.v1.AccountOperation[];

                /** Transaction pipelining. */
                pipelining: ledgerline.client.v1.Pipelining;

                /** Transaction effectiveAt. */
                effectiveAt: (number|null);

                /** Transaction tags. */
                tags: ledgerline.client.v1.Tag[];

                /** Transaction packedLegs. */
                packedLegs: Uint8Array;

                /** Transaction key. */
                key?: ("generatedKey"|"namedKey");

                /**
                 * Creates a new Transaction instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Transaction instance
                 */
                static create(properties: ledgerline.client.v1.Transaction.$Shape): ledgerline.client.v1.Transaction & ledgerline.client.v1.Transaction.$Shape;
                static create(properties?: ledgerline.client.v1.Transaction.$Properties): ledgerline.client.v1.Transaction;

                /**
                 * Encodes the specified Transaction message. Does not implicitly {@link ledgerline.client.v1.Transaction.verify|verify} messages.
                 * @param message Transaction message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Transaction.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Transaction message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Transaction & ledgerline.client.v1.Transaction.$Shape} Transaction
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Transaction & ledgerline.client.v1.Transaction.$Shape;
            }

            namespace Transaction {

                /** Properties of a Transaction. */
                interface $Properties {

                    /** Transaction type */
                    type?: string;

                    /** Transaction header */
                    header?: number;

                    /** Transaction locks */
                    locks?: ledgerline.client.v1.Lock.$Properties[];

                    /** Transaction generatedKey */
                    generatedKey?: (Uint8Array|null);

                    /** Transaction namedKey */
                    namedKey?: (Uint8Array|null);

                    /** Transaction seen */
                    seen?: (number|null);

                    /** Transaction data */
                    data?: Uint8Array;

                    /** Transaction deltas */
                    deltas?: ledgerline.client.v1.Delta.$Properties[];

                    /** Transaction commitBefore */
                    commitBefore?: (number|null);

                    /** Transaction accountOperations */
                    accountOperations?: ledgerline.client.v1.AccountOperation.$Properties[];

                    /** Transaction pipelining */
                    pipelining?: ledgerline.client.v1.Pipelining.$Properties;

                    /** Transaction effectiveAt */
                    effectiveAt?: (number|null);

                    /** Transaction tags */
                    tags?: ledgerline.client.v1.Tag.$Properties[];

                    /** Transaction packedLegs */
                    packedLegs?: Uint8Array;

                    /** Transaction key */
                    key?: ("generatedKey"|"namedKey");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a Transaction. */
                type $Shape = {
                  type?: string;
                  header?: number;
                  locks?: ledgerline.client.v1.Lock.$Shape[];
                  generatedKey?: Uint8Array|null;
                  namedKey?: Uint8Array|null;
                  seen?: number|null;
                  data?: Uint8Array;
                  deltas?: ledgerline.client.v1.Delta.$Shape[];
                  commitBefore?: number|null;
                  accountOperations?: ledgerline.client.v1.AccountOperation.$Shape[];
                  pipelining?: ledgerline.client.v1.Pipelining.$Shape;
                  effectiveAt?: number|null;
                  tags?: ledgerline.client.v1.Tag.$Shape[];
                  packedLegs?: Uint8Array;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ key?: undefined; generatedKey?: null; namedKey?: null }|{ key?: "generatedKey"; generatedKey: Uint8Array; namedKey?: null }|{ key?: "namedKey"; generatedKey?: null; namedKey: Uint8Array })
                );
            }

            /**
             * Properties of a Tag.
             * @deprecated Use ledgerline.client.v1.Tag.$Properties instead.
             */
            interface ITag extends ledgerline.client.v1.Tag.$Properties {
            }

            /** Represents a Tag. */
            class Tag {

                /**
                 * Constructs a new Tag.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Tag.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Tag name. */
                name: string;

                /** Tag value. */
                value: string;

                /**
                 * Creates a new Tag instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Tag instance
                 */
                static create(properties: ledgerline.client.v1.Tag.$Shape): ledgerline.client.v1.Tag & ledgerline.client.v1.Tag.$Shape;
                static create(properties?: ledgerline.client.v1.Tag.$Properties): ledgerline.client.v1.Tag;

                /**
                 * Encodes the specified Tag message. Does not implicitly {@link ledgerline.client.v1.Tag.verify|verify} messages.
                 * @param message Tag message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Tag.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Tag message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Tag & ledgerline.client.v1.Tag.$Shape} Tag
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Tag & ledgerline.client.v1.Tag.$Shape;
            }

            namespace Tag {

                /** Properties of a Tag. */
                interface $Properties {

                    /** Tag name */
                    name?: string;

                    /** Tag value */
                    value?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Tag. */
                type $Shape = ledgerline.client.v1.Tag.$Properties;
            }

            /**
             * Properties of a Pipelining.
             * @deprecated Use ledgerline.client.v1.Pipelining.$Properties instead.
             */
            interface IPipelining extends ledgerline.client.v1.Pipelining.$Properties {
            }

            /** Represents a Pipelining. */
            class Pipelining {

                /**
                 * Constructs a new Pipelining.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Pipelining.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Pipelining id. */
                id: Uint8Array;

                /** Pipelining predecessors. */
                predecessors: ledgerline.client.v1.Pipelining.Predecessor[];

                /**
                 * Creates a new Pipelining instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Pipelining instance
                 */
                static create(properties: ledgerline.client.v1.Pipelining.$Shape): ledgerline.client.v1.Pipelining & ledgerline.client.v1.Pipelining.$Shape;
                static create(properties?: ledgerline.client.v1.Pipelining.$Properties): ledgerline.client.v1.Pipelining;

                /**
                 * Encodes the specified Pipelining message. Does not implicitly {@link ledgerline.client.v1.Pipelining.verify|verify} messages.
                 * @param message Pipelining message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Pipelining.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Pipelining message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Pipelining & ledgerline.client.v1.Pipelining.$Shape} Pipelining
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Pipelining & ledgerline.client.v1.Pipelining.$Shape;
            }

            namespace Pipelining {

                /** Properties of a Pipelining. */
                interface $Properties {

                    /** Pipelining id */
                    id?: Uint8Array;

                    /** Pipelining predecessors */
                    predecessors?: ledgerline.client.v1.Pipelining.Predecessor.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Pipelining. */
                type $Shape = ledgerline.client.v1.Pipelining.$Properties;

                /**
                 * Properties of a Predecessor.
                 * @deprecated Use ledgerline.client.v1.Pipelining.Predecessor.$Properties instead.
                 */
                interface IPredecessor extends ledgerline.client.v1.Pipelining.Predecessor.$Properties {
                }

                /** Represents a Predecessor. */
                class Predecessor {

                    /**
                     * Constructs a new Predecessor.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.Pipelining.Predecessor.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Predecessor id. */
                    id: Uint8Array;

                    /** Predecessor lock. */
                    lock: number;

                    /**
                     * Creates a new Predecessor instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Predecessor instance
                     */
                    static create(properties: ledgerline.client.v1.Pipelining.Predecessor.$Shape): ledgerline.client.v1.Pipelining.Predecessor & ledgerline.client.v1.Pipelining.Predecessor.$Shape;
                    static create(properties?: ledgerline.client.v1.Pipelining.Predecessor.$Properties): ledgerline.client.v1.Pipelining.Predecessor;

                    /**
                     * Encodes the specified Predecessor message. Does not implicitly {@link ledgerline.client.v1.Pipelining.Predecessor.verify|verify} messages.
                     * @param message Predecessor message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.Pipelining.Predecessor.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Predecessor message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.Pipelining.Predecessor & ledgerline.client.v1.Pipelining.Predecessor.$Shape} Predecessor
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Pipelining.Predecessor & ledgerline.client.v1.Pipelining.Predecessor.$Shape;
                }

                namespace Predecessor {

                    /** Properties of a Predecessor. */
                    interface $Properties {

                        /** Predecessor id */
                        id?: Uint8Array;

                        /** Predecessor lock */
                        lock?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Predecessor. */
                    type $Shape = ledgerline.client.v1.Pipelining.Predecessor.$Properties;
                }
            }

            /**
             * Properties of an AccountOperation.
             * @deprecated Use ledgerline.client.v1.AccountOperation.$Properties instead.
             */
            interface IAccountOperation extends ledgerline.client.v1.AccountOperation.$Properties {
            }

            /** Represents an AccountOperation. */
            class AccountOperation {

                /**
                 * Constructs a new AccountOperation.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.AccountOperation.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** AccountOperation leg. */
                leg: (ledgerline.client.v1.AccountOperation.Leg|null);

                /** AccountOperation open. */
                open: (ledgerline.client.v1.AccountOperation.Open|null);

                /** AccountOperation update. */
                update: (ledgerline.client.v1.AccountOperation.Update|null);

                /** AccountOperation hold. */
                hold: (ledgerline.client.v1.AccountOperation.Hold|null);

                /** AccountOperation capture. */
                capture: (ledgerline.client.v1.AccountOperation.Capture|null);

                /** AccountOperation release. */
                release: (ledgerline.client.v1.AccountOperation.Release|null);

                /** AccountOperation reverse. */
                reverse: (ledgerline.client.v1.AccountOperation.Reverse|null);

                /** AccountOperation closePeriod. */
                closePeriod: (ledgerline.client.v1.AccountOperation.ClosePeriod|null);

                /** AccountOperation adjust. */
                adjust: (ledgerline.client.v1.AccountOperation.Adjust|null);

                /** AccountOperation require. */
                require: (ledgerline.client.v1.AccountOperation.Require|null);

                /** AccountOperation grant. */
                grant: (ledgerline.client.v1.AccountOperation.Grant|null);

                /** AccountOperation revoke. */
                revoke: (ledgerline.client.v1.AccountOperation.Revoke|null);

                /** AccountOperation operation. */
                operation?: ("leg"|"open"|"update"|"hold"|"capture"|"release"|"reverse"|"closePeriod"|"adjust"|"require"|"grant"|"revoke");

                /**
                 * Creates a new AccountOperation instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns AccountOperation instance
                 */
                static create(properties: ledgerline.client.v1.AccountOperation.$Shape): ledgerline.client.v1.AccountOperation & ledgerline.client.v1.AccountOperation.$Shape;
                static create(properties?: ledgerline.client.v1.AccountOperation.$Properties): ledgerline.client.v1.AccountOperation;

                /**
                 * Encodes the specified AccountOperation message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.verify|verify} messages.
                 * @param message AccountOperation message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.AccountOperation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AccountOperation message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.AccountOperation & ledgerline.client.v1.AccountOperation.$Shape} AccountOperation
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation & ledgerline.client.v1.AccountOperation.$Shape;
            }

            namespace AccountOperation {

                /** Properties of an AccountOperation. */
                interface $Properties {

                    /** AccountOperation leg */
                    leg?: (ledgerline.client.v1.AccountOperation.Leg.$Properties|null);

                    /** AccountOperation open */
                    open?: (ledgerline.client.v1.AccountOperation.Open.$Properties|null);

                    /** AccountOperation update */
                    update?: (ledgerline.client.v1.AccountOperation.Update.$Properties|null);

                    /** AccountOperation hold */
                    hold?: (ledgerline.client.v1.AccountOperation.Hold.$Properties|null);

                    /** AccountOperation capture */
                    capture?: (ledgerline.client.v1.AccountOperation.Capture.$Properties|null);

                    /** AccountOperation release */
                    release?: (ledgerline.client.v1.AccountOperation.Release.$Properties|null);

                    /** AccountOperation reverse */
                    reverse?: (ledgerline.client.v1.AccountOperation.Reverse.$Properties|null);

                    /** AccountOperation closePeriod */
                    closePeriod?: (ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties|null);

                    /** AccountOperation adjust */
                    adjust?: (ledgerline.client.v1.AccountOperation.Adjust.$Properties|null);

                    /** AccountOperation require */
                    require?: (ledgerline.client.v1.AccountOperation.Require.$Properties|null);

                    /** AccountOperation grant */
                    grant?: (ledgerline.client.v1.AccountOperation.Grant.$Properties|null);

                    /** AccountOperation revoke */
                    revoke?: (ledgerline.client.v1.AccountOperation.Revoke.$Properties|null);

                    /** AccountOperation operation */
                    operation?: ("leg"|"open"|"update"|"hold"|"capture"|"release"|"reverse"|"closePeriod"|"adjust"|"require"|"grant"|"revoke");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of an AccountOperation. */
                type $Shape = {
                  leg?: ledgerline.client.v1.AccountOperation.Leg.$Shape|null;
                  open?: ledgerline.client.v1.AccountOperation.Open.$Shape|null;
                  update?: ledgerline.client.v1.AccountOperation.Update.$Shape|null;
                  hold?: ledgerline.client.v1.AccountOperation.Hold.$Shape|null;
                  capture?: ledgerline.client.v1.AccountOperation.Capture.$Shape|null;
                  release?: ledgerline.client.v1.AccountOperation.Release.$Shape|null;
                  reverse?: ledgerline.client.v1.AccountOperation.Reverse.$Shape|null;
                  closePeriod?: ledgerline.client.v1.AccountOperation.ClosePeriod.$Shape|null;
                  adjust?: ledgerline.client.v1.AccountOperation.Adjust.$Shape|null;
                  require?: ledgerline.client.v1.AccountOperation.Require.$Shape|null;
                  grant?: ledgerline.client.v1.AccountOperation.Grant.$Shape|null;
                  revoke?: ledgerline.client.v1.AccountOperation.Revoke.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ operation?: undefined; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "leg"; leg: ledgerline.client.v1.AccountOperation.Leg.$Shape; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "open"; leg?: null; open: ledgerline.client.v1.AccountOperation.Open.$Shape; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "update"; leg?: null; open?: null; update: ledgerline.client.v1.AccountOperation.Update.$Shape; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "hold"; leg?: null; open?: null; update?: null; hold: ledgerline.client.v1.AccountOperation.Hold.$Shape; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "capture"; leg?: null; open?: null; update?: null; hold?: null; capture: ledgerline.client.v1.AccountOperation.Capture.$Shape; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "release"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release: ledgerline.client.v1.AccountOperation.Release.$Shape; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "reverse"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse: ledgerline.client.v1.AccountOperation.Reverse.$Shape; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "closePeriod"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod: ledgerline.client.v1.AccountOperation.ClosePeriod.$Shape; adjust?: null; require?: null; grant?: null; revoke?: null }|{ operation?: "adjust"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust: ledgerline.client.v1.AccountOperation.Adjust.$Shape; require?: null; grant?: null; revoke?: null }|{ operation?: "require"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require: ledgerline.client.v1.AccountOperation.Require.$Shape; grant?: null; revoke?: null }|{ operation?: "grant"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant: ledgerline.client.v1.AccountOperation.Grant.$Shape; revoke?: null }|{ operation?: "revoke"; leg?: null; open?: null; update?: null; hold?: null; capture?: null; release?: null; reverse?: null; closePeriod?: null; adjust?: null; require?: null; grant?: null; revoke: ledgerline.client.v1.AccountOperation.Revoke.$Shape })
                );

                /**
                 * Properties of a Leg.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Leg.$Properties instead.
                 */
                interface ILeg extends ledgerline.client.v1.AccountOperation.Leg.$Properties {
                }

                /** Represents a Leg. */
                class Leg {

                    /**
                     * Constructs a new Leg.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Leg.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Leg from. */
                    from: string;

                    /** Leg to. */
                    to: string;

                    /** Leg amount. */
                    amount: string;

                    /** Leg upTo. */
                    upTo: boolean;

                    /** Leg force. */
                    force: boolean;

                    /**
                     * Creates a new Leg instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Leg instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Leg.$Shape): ledgerline.client.v1.AccountOperation.Leg & ledgerline.client.v1.AccountOperation.Leg.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Leg.$Properties): ledgerline.client.v1.AccountOperation.Leg;

                    /**
                     * Encodes the specified Leg message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Leg.verify|verify} messages.
                     * @param message Leg message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Leg.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Leg message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Leg & ledgerline.client.v1.AccountOperation.Leg.$Shape} Leg
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Leg & ledgerline.client.v1.AccountOperation.Leg.$Shape;
                }

                namespace Leg {

                    /** Properties of a Leg. */
                    interface $Properties {

                        /** Leg from */
                        from?: string;

                        /** Leg to */
                        to?: string;

                        /** Leg amount */
                        amount?: string;

                        /** Leg upTo */
                        upTo?: boolean;

                        /** Leg force */
                        force?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Leg. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Leg.$Properties;
                }

                /**
                 * Properties of an Open.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Open.$Properties instead.
                 */
                interface IOpen extends ledgerline.client.v1.AccountOperation.Open.$Properties {
                }

                /** Represents an Open. */
                class Open {

                    /**
                     * Constructs a new Open.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Open.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Open id. */
                    id: string;

                    /** Open asset. */
                    asset: string;

                    /** Open min. */
                    min: string;

                    /** Open max. */
                    max: string;

                    /** Open metadata. */
                    metadata: string;

                    /**
                     * Creates a new Open instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Open instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Open.$Shape): ledgerline.client.v1.AccountOperation.Open & ledgerline.client.v1.AccountOperation.Open.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Open.$Properties): ledgerline.client.v1.AccountOperation.Open;

                    /**
                     * Encodes the specified Open message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Open.verify|verify} messages.
                     * @param message Open message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Open.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an Open message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Open & ledgerline.client.v1.AccountOperation.Open.$Shape} Open
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Open & ledgerline.client.v1.AccountOperation.Open.$Shape;
                }

                namespace Open {

                    /** Properties of an Open. */
                    interface $Properties {

                        /** Open id */
                        id?: string;

                        /** Open asset */
                        asset?: string;

                        /** Open min */
                        min?: string;

                        /** Open max */
                        max?: string;

                        /** Open metadata */
                        metadata?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an Open. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Open.$Properties;
                }

                /**
                 * Properties of an Update.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Update.$Properties instead.
                 */
                interface IUpdate extends ledgerline.client.v1.AccountOperation.Update.$Properties {
                }

                /** Represents an Update. */
                class Update {

                    /**
                     * Constructs a new Update.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Update.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Update id. */
                    id: string;

                    /** Update min. */
                    min: string;

                    /** Update max. */
                    max: string;

                    /** Update status. */
                    status: ledgerline.client.v1.AccountStatus;

                    /** Update metadata. */
                    metadata: string;

                    /**
                     * Creates a new Update instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Update instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Update.$Shape): ledgerline.client.v1.AccountOperation.Update & ledgerline.client.v1.AccountOperation.Update.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Update.$Properties): ledgerline.client.v1.AccountOperation.Update;

                    /**
                     * Encodes the specified Update message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Update.verify|verify} messages.
                     * @param message Update message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Update.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an Update message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Update & ledgerline.client.v1.AccountOperation.Update.$Shape} Update
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Update & ledgerline.client.v1.AccountOperation.Update.$Shape;
                }

                namespace Update {

                    /** Properties of an Update. */
                    interface $Properties {

                        /** Update id */
                        id?: string;

                        /** Update min */
                        min?: string;

                        /** Update max */
                        max?: string;

                        /** Update status */
                        status?: ledgerline.client.v1.AccountStatus;

                        /** Update metadata */
                        metadata?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an Update. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Update.$Properties;
                }

                /**
                 * Properties of a Hold.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Hold.$Properties instead.
                 */
                interface IHold extends ledgerline.client.v1.AccountOperation.Hold.$Properties {
                }

                /** Represents a Hold. */
                class Hold {

                    /**
                     * Constructs a new Hold.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Hold.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Hold id. */
                    id: string;

                    /** Hold from. */
                    from: string;

                    /** Hold to. */
                    to: string;

                    /** Hold amount. */
                    amount: string;

                    /** Hold expiresInMs. */
                    expiresInMs: (number|null);

                    /** Hold upTo. */
                    upTo: boolean;

                    /** Hold atLeast. */
                    atLeast: string;

                    /** Hold expiresAt. */
                    expiresAt: (number|null);

                    /**
                     * Creates a new Hold instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Hold instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Hold.$Shape): ledgerline.client.v1.AccountOperation.Hold & ledgerline.client.v1.AccountOperation.Hold.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Hold.$Properties): ledgerline.client.v1.AccountOperation.Hold;

                    /**
                     * Encodes the specified Hold message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Hold.verify|verify} messages.
                     * @param message Hold message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Hold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Hold message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Hold & ledgerline.client.v1.AccountOperation.Hold.$Shape} Hold
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Hold & ledgerline.client.v1.AccountOperation.Hold.$Shape;
                }

                namespace Hold {

                    /** Properties of a Hold. */
                    interface $Properties {

                        /** Hold id */
                        id?: string;

                        /** Hold from */
                        from?: string;

                        /** Hold to */
                        to?: string;

                        /** Hold amount */
                        amount?: string;

                        /** Hold expiresInMs */
                        expiresInMs?: (number|null);

                        /** Hold upTo */
                        upTo?: boolean;

                        /** Hold atLeast */
                        atLeast?: string;

                        /** Hold expiresAt */
                        expiresAt?: (number|null);

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Hold. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Hold.$Properties;
                }

                /**
                 * Properties of a Capture.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Capture.$Properties instead.
                 */
                interface ICapture extends ledgerline.client.v1.AccountOperation.Capture.$Properties {
                }

                /** Represents a Capture. */
                class Capture {

                    /**
                     * Constructs a new Capture.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Capture.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Capture hold. */
                    hold: string;

                    /** Capture amount. */
                    amount: string;

                    /** Capture keepRest. */
                    keepRest: boolean;

                    /** Capture excess. */
                    excess: ledgerline.client.v1.AccountCaptureExcess;

                    /**
                     * Creates a new Capture instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Capture instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Capture.$Shape): ledgerline.client.v1.AccountOperation.Capture & ledgerline.client.v1.AccountOperation.Capture.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Capture.$Properties): ledgerline.client.v1.AccountOperation.Capture;

                    /**
                     * Encodes the specified Capture message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Capture.verify|verify} messages.
                     * @param message Capture message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Capture.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Capture message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Capture & ledgerline.client.v1.AccountOperation.Capture.$Shape} Capture
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Capture & ledgerline.client.v1.AccountOperation.Capture.$Shape;
                }

                namespace Capture {

                    /** Properties of a Capture. */
                    interface $Properties {

                        /** Capture hold */
                        hold?: string;

                        /** Capture amount */
                        amount?: string;

                        /** Capture keepRest */
                        keepRest?: boolean;

                        /** Capture excess */
                        excess?: ledgerline.client.v1.AccountCaptureExcess;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Capture. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Capture.$Properties;
                }

                /**
                 * Properties of a Release.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Release.$Properties instead.
                 */
                interface IRelease extends ledgerline.client.v1.AccountOperation.Release.$Properties {
                }

                /** Represents a Release. */
                class Release {

                    /**
                     * Constructs a new Release.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Release.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Release hold. */
                    hold: string;

                    /**
                     * Creates a new Release instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Release instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Release.$Shape): ledgerline.client.v1.AccountOperation.Release & ledgerline.client.v1.AccountOperation.Release.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Release.$Properties): ledgerline.client.v1.AccountOperation.Release;

                    /**
                     * Encodes the specified Release message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Release.verify|verify} messages.
                     * @param message Release message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Release.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Release message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Release & ledgerline.client.v1.AccountOperation.Release.$Shape} Release
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Release & ledgerline.client.v1.AccountOperation.Release.$Shape;
                }

                namespace Release {

                    /** Properties of a Release. */
                    interface $Properties {

                        /** Release hold */
                        hold?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Release. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Release.$Properties;
                }

                /**
                 * Properties of a Reverse.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Reverse.$Properties instead.
                 */
                interface IReverse extends ledgerline.client.v1.AccountOperation.Reverse.$Properties {
                }

                /** Represents a Reverse. */
                class Reverse {

                    /**
                     * Constructs a new Reverse.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Reverse.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Reverse of. */
                    of: ledgerline.client.v1.Key;

                    /** Reverse force. */
                    force: boolean;

                    /**
                     * Creates a new Reverse instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Reverse instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Reverse.$Shape): ledgerline.client.v1.AccountOperation.Reverse & ledgerline.client.v1.AccountOperation.Reverse.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Reverse.$Properties): ledgerline.client.v1.AccountOperation.Reverse;

                    /**
                     * Encodes the specified Reverse message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Reverse.verify|verify} messages.
                     * @param message Reverse message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Reverse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Reverse message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Reverse & ledgerline.client.v1.AccountOperation.Reverse.$Shape} Reverse
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Reverse & ledgerline.client.v1.AccountOperation.Reverse.$Shape;
                }

                namespace Reverse {

                    /** Properties of a Reverse. */
                    interface $Properties {

                        /** Reverse of */
                        of?: ledgerline.client.v1.Key.$Properties;

                        /** Reverse force */
                        force?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Reverse. */
                    type $Shape = {
                      of?: ledgerline.client.v1.Key.$Shape;
                      force?: boolean;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a ClosePeriod.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties instead.
                 */
                interface IClosePeriod extends ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties {
                }

                /** Represents a ClosePeriod. */
                class ClosePeriod {

                    /**
                     * Constructs a new ClosePeriod.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** ClosePeriod before. */
                    before: (number|null);

                    /**
                     * Creates a new ClosePeriod instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns ClosePeriod instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.ClosePeriod.$Shape): ledgerline.client.v1.AccountOperation.ClosePeriod & ledgerline.client.v1.AccountOperation.ClosePeriod.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties): ledgerline.client.v1.AccountOperation.ClosePeriod;

                    /**
                     * Encodes the specified ClosePeriod message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.ClosePeriod.verify|verify} messages.
                     * @param message ClosePeriod message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a ClosePeriod message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.ClosePeriod & ledgerline.client.v1.AccountOperation.ClosePeriod.$Shape} ClosePeriod
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.ClosePeriod & ledgerline.client.v1.AccountOperation.ClosePeriod.$Shape;
                }

                namespace ClosePeriod {

                    /** Properties of a ClosePeriod. */
                    interface $Properties {

                        /** ClosePeriod before */
                        before?: (number|null);

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a ClosePeriod. */
                    type $Shape = ledgerline.client.v1.AccountOperation.ClosePeriod.$Properties;
                }

                /**
                 * Properties of an Adjust.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Adjust.$Properties instead.
                 */
                interface IAdjust extends ledgerline.client.v1.AccountOperation.Adjust.$Properties {
                }

                /** Represents an Adjust. */
                class Adjust {

                    /**
                     * Constructs a new Adjust.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Adjust.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Adjust hold. */
                    hold: string;

                    /** Adjust by. */
                    by: string;

                    /** Adjust expiresAt. */
                    expiresAt: (number|null);

                    /**
                     * Creates a new Adjust instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Adjust instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Adjust.$Shape): ledgerline.client.v1.AccountOperation.Adjust & ledgerline.client.v1.AccountOperation.Adjust.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Adjust.$Properties): ledgerline.client.v1.AccountOperation.Adjust;

                    /**
                     * Encodes the specified Adjust message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Adjust.verify|verify} messages.
                     * @param message Adjust message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Adjust.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an Adjust message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Adjust & ledgerline.client.v1.AccountOperation.Adjust.$Shape} Adjust
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Adjust & ledgerline.client.v1.AccountOperation.Adjust.$Shape;
                }

                namespace Adjust {

                    /** Properties of an Adjust. */
                    interface $Properties {

                        /** Adjust hold */
                        hold?: string;

                        /** Adjust by */
                        by?: string;

                        /** Adjust expiresAt */
                        expiresAt?: (number|null);

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an Adjust. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Adjust.$Properties;
                }

                /**
                 * Properties of a Require.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Require.$Properties instead.
                 */
                interface IRequire extends ledgerline.client.v1.AccountOperation.Require.$Properties {
                }

                /** Represents a Require. */
                class Require {

                    /**
                     * Constructs a new Require.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Require.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Require account. */
                    account: string;

                    /** Require status. */
                    status: ledgerline.client.v1.AccountStatus;

                    /** Require balance. */
                    balance: ledgerline.client.v1.AccountOperation.Bounds;

                    /** Require available. */
                    available: ledgerline.client.v1.AccountOperation.Bounds;

                    /** Require heldDebits. */
                    heldDebits: ledgerline.client.v1.AccountOperation.Bounds;

                    /** Require heldCredits. */
                    heldCredits: ledgerline.client.v1.AccountOperation.Bounds;

                    /**
                     * Creates a new Require instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Require instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Require.$Shape): ledgerline.client.v1.AccountOperation.Require & ledgerline.client.v1.AccountOperation.Require.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Require.$Properties): ledgerline.client.v1.AccountOperation.Require;

                    /**
                     * Encodes the specified Require message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Require.verify|verify} messages.
                     * @param message Require message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Require.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Require message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Require & ledgerline.client.v1.AccountOperation.Require.$Shape} Require
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Require & ledgerline.client.v1.AccountOperation.Require.$Shape;
                }

                namespace Require {

                    /** Properties of a Require. */
                    interface $Properties {

                        /** Require account */
                        account?: string;

                        /** Require status */
                        status?: ledgerline.client.v1.AccountStatus;

                        /** Require balance */
                        balance?: ledgerline.client.v1.AccountOperation.Bounds.$Properties;

                        /** Require available */
                        available?: ledgerline.client.v1.AccountOperation.Bounds.$Properties;

                        /** Require heldDebits */
                        heldDebits?: ledgerline.client.v1.AccountOperation.Bounds.$Properties;

                        /** Require heldCredits */
                        heldCredits?: ledgerline.client.v1.AccountOperation.Bounds.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Require. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Require.$Properties;
                }

                /**
                 * Properties of a Grant.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Grant.$Properties instead.
                 */
                interface IGrant extends ledgerline.client.v1.AccountOperation.Grant.$Properties {
                }

                /** Represents a Grant. */
                class Grant {

                    /**
                     * Constructs a new Grant.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Grant.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Grant name. */
                    name: string;

                    /** Grant keyPrefix. */
                    keyPrefix: string;

                    /** Grant debit. */
                    debit: string[];

                    /** Grant credit. */
                    credit: string[];

                    /** Grant read. */
                    read: string[];

                    /** Grant manage. */
                    manage: string[];

                    /** Grant force. */
                    force: string[];

                    /**
                     * Creates a new Grant instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Grant instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Grant.$Shape): ledgerline.client.v1.AccountOperation.Grant & ledgerline.client.v1.AccountOperation.Grant.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Grant.$Properties): ledgerline.client.v1.AccountOperation.Grant;

                    /**
                     * Encodes the specified Grant message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Grant.verify|verify} messages.
                     * @param message Grant message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Grant.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Grant message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Grant & ledgerline.client.v1.AccountOperation.Grant.$Shape} Grant
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Grant & ledgerline.client.v1.AccountOperation.Grant.$Shape;
                }

                namespace Grant {

                    /** Properties of a Grant. */
                    interface $Properties {

                        /** Grant name */
                        name?: string;

                        /** Grant keyPrefix */
                        keyPrefix?: string;

                        /** Grant debit */
                        debit?: string[];

                        /** Grant credit */
                        credit?: string[];

                        /** Grant read */
                        read?: string[];

                        /** Grant manage */
                        manage?: string[];

                        /** Grant force */
                        force?: string[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Grant. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Grant.$Properties;
                }

                /**
                 * Properties of a Revoke.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Revoke.$Properties instead.
                 */
                interface IRevoke extends ledgerline.client.v1.AccountOperation.Revoke.$Properties {
                }

                /** Represents a Revoke. */
                class Revoke {

                    /**
                     * Constructs a new Revoke.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Revoke.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Revoke name. */
                    name: string;

                    /**
                     * Creates a new Revoke instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Revoke instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Revoke.$Shape): ledgerline.client.v1.AccountOperation.Revoke & ledgerline.client.v1.AccountOperation.Revoke.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Revoke.$Properties): ledgerline.client.v1.AccountOperation.Revoke;

                    /**
                     * Encodes the specified Revoke message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Revoke.verify|verify} messages.
                     * @param message Revoke message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Revoke.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Revoke message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Revoke & ledgerline.client.v1.AccountOperation.Revoke.$Shape} Revoke
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Revoke & ledgerline.client.v1.AccountOperation.Revoke.$Shape;
                }

                namespace Revoke {

                    /** Properties of a Revoke. */
                    interface $Properties {

                        /** Revoke name */
                        name?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Revoke. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Revoke.$Properties;
                }

                /**
                 * Properties of a Bounds.
                 * @deprecated Use ledgerline.client.v1.AccountOperation.Bounds.$Properties instead.
                 */
                interface IBounds extends ledgerline.client.v1.AccountOperation.Bounds.$Properties {
                }

                /** Represents a Bounds. */
                class Bounds {

                    /**
                     * Constructs a new Bounds.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOperation.Bounds.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Bounds eq. */
                    eq: string;

                    /** Bounds gte. */
                    gte: string;

                    /** Bounds lte. */
                    lte: string;

                    /**
                     * Creates a new Bounds instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Bounds instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOperation.Bounds.$Shape): ledgerline.client.v1.AccountOperation.Bounds & ledgerline.client.v1.AccountOperation.Bounds.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOperation.Bounds.$Properties): ledgerline.client.v1.AccountOperation.Bounds;

                    /**
                     * Encodes the specified Bounds message. Does not implicitly {@link ledgerline.client.v1.AccountOperation.Bounds.verify|verify} messages.
                     * @param message Bounds message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOperation.Bounds.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Bounds message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOperation.Bounds & ledgerline.client.v1.AccountOperation.Bounds.$Shape} Bounds
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOperation.Bounds & ledgerline.client.v1.AccountOperation.Bounds.$Shape;
                }

                namespace Bounds {

                    /** Properties of a Bounds. */
                    interface $Properties {

                        /** Bounds eq */
                        eq?: string;

                        /** Bounds gte */
                        gte?: string;

                        /** Bounds lte */
                        lte?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Bounds. */
                    type $Shape = ledgerline.client.v1.AccountOperation.Bounds.$Properties;
                }
            }

            /** AccountStatus enum. */
            enum AccountStatus {

                /** ACCOUNT_STATUS_UNSPECIFIED value */
                ACCOUNT_STATUS_UNSPECIFIED = 0,

                /** ACCOUNT_STATUS_OPEN value */
                ACCOUNT_STATUS_OPEN = 1,

                /** ACCOUNT_STATUS_FROZEN value */
                ACCOUNT_STATUS_FROZEN = 2,

                /** ACCOUNT_STATUS_CLOSED value */
                ACCOUNT_STATUS_CLOSED = 3
            }

            /** AccountCaptureExcess enum. */
            enum AccountCaptureExcess {

                /** ACCOUNT_CAPTURE_EXCESS_UNSPECIFIED value */
                ACCOUNT_CAPTURE_EXCESS_UNSPECIFIED = 0,

                /** ACCOUNT_CAPTURE_EXCESS_CHECKED value */
                ACCOUNT_CAPTURE_EXCESS_CHECKED = 1,

                /** ACCOUNT_CAPTURE_EXCESS_FORCED value */
                ACCOUNT_CAPTURE_EXCESS_FORCED = 2
            }

            /**
             * Properties of an AccountOutcome.
             * @deprecated Use ledgerline.client.v1.AccountOutcome.$Properties instead.
             */
            interface IAccountOutcome extends ledgerline.client.v1.AccountOutcome.$Properties {
            }

            /** Represents an AccountOutcome. */
            class AccountOutcome {

                /**
                 * Constructs a new AccountOutcome.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.AccountOutcome.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** AccountOutcome accounts. */
                accounts: ledgerline.client.v1.AccountOutcome.Account[];

                /** AccountOutcome legs. */
                legs: ledgerline.client.v1.AccountOutcome.Leg[];

                /** AccountOutcome holds. */
                holds: ledgerline.client.v1.AccountOutcome.Hold[];

                /** AccountOutcome decline. */
                decline: ledgerline.client.v1.AccountDecline;

                /** AccountOutcome caller. */
                caller: string;

                /** AccountOutcome via. */
                via: string;

                /** AccountOutcome changed. */
                changed: ledgerline.client.v1.AccountChange[];

                /** AccountOutcome reverses. */
                reverses: ledgerline.client.v1.TransactionRef[];

                /** AccountOutcome attempted. */
                attempted: ledgerline.client.v1.AttemptedLeg;

                /** AccountOutcome closedBefore. */
                closedBefore: (number|null);

                /** AccountOutcome effectiveAt. */
                effectiveAt: (number|null);

                /** AccountOutcome tags. */
                tags: ledgerline.client.v1.Tag[];

                /**
                 * Creates a new AccountOutcome instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns AccountOutcome instance
                 */
                static create(properties: ledgerline.client.v1.AccountOutcome.$Shape): ledgerline.client.v1.AccountOutcome & ledgerline.client.v1.AccountOutcome.$Shape;
                static create(properties?: ledgerline.client.v1.AccountOutcome.$Properties): ledgerline.client.v1.AccountOutcome;

                /**
                 * Encodes the specified AccountOutcome message. Does not implicitly {@link ledgerline.client.v1.AccountOutcome.verify|verify} messages.
                 * @param message AccountOutcome message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.AccountOutcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AccountOutcome message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.AccountOutcome & ledgerline.client.v1.AccountOutcome.$Shape} AccountOutcome
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOutcome & ledgerline.client.v1.AccountOutcome.$Shape;
            }

            namespace AccountOutcome {

                /** Properties of an AccountOutcome. */
                interface $Properties {

                    /** AccountOutcome accounts */
                    accounts?: ledgerline.client.v1.AccountOutcome.Account.$Properties[];

                    /** AccountOutcome legs */
                    legs?: ledgerline.client.v1.AccountOutcome.Leg.$Properties[];

                    /** AccountOutcome holds */
                    holds?: ledgerline.client.v1.AccountOutcome.Hold.$Properties[];

                    /** AccountOutcome decline */
                    decline?: ledgerline.client.v1.AccountDecline.$Properties;

                    /** AccountOutcome caller */
                    caller?: string;

                    /** AccountOutcome via */
                    via?: string;

                    /** AccountOutcome changed */
                    changed?: ledgerline.client.v1.AccountChange.$Properties[];

                    /** AccountOutcome reverses */
                    reverses?: ledgerline.client.v1.TransactionRef.$Properties[];

                    /** AccountOutcome attempted */
                    attempted?: ledgerline.client.v1.AttemptedLeg.$Properties;

                    /** AccountOutcome closedBefore */
                    closedBefore?: (number|null);

                    /** AccountOutcome effectiveAt */
                    effectiveAt?: (number|null);

                    /** AccountOutcome tags */
                    tags?: ledgerline.client.v1.Tag.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an AccountOutcome. */
                type $Shape = {
                  accounts?: ledgerline.client.v1.AccountOutcome.Account.$Shape[];
                  legs?: ledgerline.client.v1.AccountOutcome.Leg.$Shape[];
                  holds?: ledgerline.client.v1.AccountOutcome.Hold.$Shape[];
                  decline?: ledgerline.client.v1.AccountDecline.$Shape;
                  caller?: string;
                  via?: string;
                  changed?: ledgerline.client.v1.AccountChange.$Shape[];
                  reverses?: ledgerline.client.v1.TransactionRef.$Shape[];
                  attempted?: ledgerline.client.v1.AttemptedLeg.$Shape;
                  closedBefore?: number|null;
                  effectiveAt?: number|null;
                  tags?: ledgerline.client.v1.Tag.$Shape[];
                  $unknowns?: Uint8Array[];
                };

                /**
                 * Properties of an Account.
                 * @deprecated Use ledgerline.client.v1.AccountOutcome.Account.$Properties instead.
                 */
                interface IAccount extends ledgerline.client.v1.AccountOutcome.Account.$Properties {
                }

                /** Represents an Account. */
                class Account {

                    /**
                     * Constructs a new Account.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOutcome.Account.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Account id. */
                    id: string;

                    /** Account balance. */
                    balance: string;

                    /** Account createdWithAsset. */
                    createdWithAsset: string;

                    /**
                     * Creates a new Account instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Account instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOutcome.Account.$Shape): ledgerline.client.v1.AccountOutcome.Account & ledgerline.client.v1.AccountOutcome.Account.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOutcome.Account.$Properties): ledgerline.client.v1.AccountOutcome.Account;

                    /**
                     * Encodes the specified Account message. Does not implicitly {@link ledgerline.client.v1.AccountOutcome.Account.verify|verify} messages.
                     * @param message Account message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOutcome.Account.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an Account message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOutcome.Account & ledgerline.client.v1.AccountOutcome.Account.$Shape} Account
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOutcome.Account & ledgerline.client.v1.AccountOutcome.Account.$Shape;
                }

                namespace Account {

                    /** Properties of an Account. */
                    interface $Properties {

                        /** Account id */
                        id?: string;

                        /** Account balance */
                        balance?: string;

                        /** Account createdWithAsset */
                        createdWithAsset?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an Account. */
                    type $Shape = ledgerline.client.v1.AccountOutcome.Account.$Properties;
                }

                /**
                 * Properties of a Leg.
                 * @deprecated Use ledgerline.client.v1.AccountOutcome.Leg.$Properties instead.
                 */
                interface ILeg extends ledgerline.client.v1.AccountOutcome.Leg.$Properties {
                }

                /** Represents a Leg. */
                class Leg {

                    /**
                     * Constructs a new Leg.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOutcome.Leg.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Leg from. */
                    from: number;

                    /** Leg to. */
                    to: number;

                    /** Leg amount. */
                    amount: string;

                    /** Leg forced. */
                    forced: boolean;

                    /**
                     * Creates a new Leg instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Leg instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOutcome.Leg.$Shape): ledgerline.client.v1.AccountOutcome.Leg & ledgerline.client.v1.AccountOutcome.Leg.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOutcome.Leg.$Properties): ledgerline.client.v1.AccountOutcome.Leg;

                    /**
                     * Encodes the specified Leg message. Does not implicitly {@link ledgerline.client.v1.AccountOutcome.Leg.verify|verify} messages.
                     * @param message Leg message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOutcome.Leg.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Leg message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOutcome.Leg & ledgerline.client.v1.AccountOutcome.Leg.$Shape} Leg
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOutcome.Leg & ledgerline.client.v1.AccountOutcome.Leg.$Shape;
                }

                namespace Leg {

                    /** Properties of a Leg. */
                    interface $Properties {

                        /** Leg from */
                        from?: number;

                        /** Leg to */
                        to?: number;

                        /** Leg amount */
                        amount?: string;

                        /** Leg forced */
                        forced?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Leg. */
                    type $Shape = ledgerline.client.v1.AccountOutcome.Leg.$Properties;
                }

                /**
                 * Properties of a Hold.
                 * @deprecated Use ledgerline.client.v1.AccountOutcome.Hold.$Properties instead.
                 */
                interface IHold extends ledgerline.client.v1.AccountOutcome.Hold.$Properties {
                }

                /** Represents a Hold. */
                class Hold {

                    /**
                     * Constructs a new Hold.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.AccountOutcome.Hold.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Hold id. */
                    id: string;

                    /** Hold from. */
                    from: number;

                    /** Hold to. */
                    to: number;

                    /** Hold state. */
                    state: ledgerline.client.v1.HoldState;

                    /** Hold amount. */
                    amount: string;

                    /** Hold expiresAt. */
                    expiresAt: (number|null);

                    /**
                     * Creates a new Hold instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Hold instance
                     */
                    static create(properties: ledgerline.client.v1.AccountOutcome.Hold.$Shape): ledgerline.client.v1.AccountOutcome.Hold & ledgerline.client.v1.AccountOutcome.Hold.$Shape;
                    static create(properties?: ledgerline.client.v1.AccountOutcome.Hold.$Properties): ledgerline.client.v1.AccountOutcome.Hold;

                    /**
                     * Encodes the specified Hold message. Does not implicitly {@link ledgerline.client.v1.AccountOutcome.Hold.verify|verify} messages.
                     * @param message Hold message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.AccountOutcome.Hold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Hold message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.AccountOutcome.Hold & ledgerline.client.v1.AccountOutcome.Hold.$Shape} Hold
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountOutcome.Hold & ledgerline.client.v1.AccountOutcome.Hold.$Shape;
                }

                namespace Hold {

                    /** Properties of a Hold. */
                    interface $Properties {

                        /** Hold id */
                        id?: string;

                        /** Hold from */
                        from?: number;

                        /** Hold to */
                        to?: number;

                        /** Hold state */
                        state?: ledgerline.client.v1.HoldState;

                        /** Hold amount */
                        amount?: string;

                        /** Hold expiresAt */
                        expiresAt?: (number|null);

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Hold. */
                    type $Shape = ledgerline.client.v1.AccountOutcome.Hold.$Properties;
                }
            }

            /**
             * Properties of an AccountChange.
             * @deprecated Use ledgerline.client.v1.AccountChange.$Properties instead.
             */
            interface IAccountChange extends ledgerline.client.v1.AccountChange.$Properties {
            }

            /** Represents an AccountChange. */
            class AccountChange {

                /**
                 * Constructs a new AccountChange.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.AccountChange.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** AccountChange id. */
                id: string;

                /** AccountChange asset. */
                asset: string;

                /** AccountChange min. */
                min: string;

                /** AccountChange max. */
                max: string;

                /** AccountChange status. */
                status: ledgerline.client.v1.AccountStatus;

                /** AccountChange metadata. */
                metadata: string;

                /**
                 * Creates a new AccountChange instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns AccountChange instance
                 */
                static create(properties: ledgerline.client.v1.AccountChange.$Shape): ledgerline.client.v1.AccountChange & ledgerline.client.v1.AccountChange.$Shape;
                static create(properties?: ledgerline.client.v1.AccountChange.$Properties): ledgerline.client.v1.AccountChange;

                /**
                 * Encodes the specified AccountChange message. Does not implicitly {@link ledgerline.client.v1.AccountChange.verify|verify} messages.
                 * @param message AccountChange message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.AccountChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AccountChange message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.AccountChange & ledgerline.client.v1.AccountChange.$Shape} AccountChange
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountChange & ledgerline.client.v1.AccountChange.$Shape;
            }

            namespace AccountChange {

                /** Properties of an AccountChange. */
                interface $Properties {

                    /** AccountChange id */
                    id?: string;

                    /** AccountChange asset */
                    asset?: string;

                    /** AccountChange min */
                    min?: string;

                    /** AccountChange max */
                    max?: string;

                    /** AccountChange status */
                    status?: ledgerline.client.v1.AccountStatus;

                    /** AccountChange metadata */
                    metadata?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an AccountChange. */
                type $Shape = ledgerline.client.v1.AccountChange.$Properties;
            }

            /**
             * Properties of a TransactionRef.
             * @deprecated Use ledgerline.client.v1.TransactionRef.$Properties instead.
             */
            interface ITransactionRef extends ledgerline.client.v1.TransactionRef.$Properties {
            }

            /** Represents a TransactionRef. */
            class TransactionRef {

                /**
                 * Constructs a new TransactionRef.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TransactionRef.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TransactionRef key. */
                key: ledgerline.client.v1.Key;

                /** TransactionRef offset. */
                offset: number;

                /**
                 * Creates a new TransactionRef instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TransactionRef instance
                 */
                static create(properties: ledgerline.client.v1.TransactionRef.$Shape): ledgerline.client.v1.TransactionRef & ledgerline.client.v1.TransactionRef.$Shape;
                static create(properties?: ledgerline.client.v1.TransactionRef.$Properties): ledgerline.client.v1.TransactionRef;

                /**
                 * Encodes the specified TransactionRef message. Does not implicitly {@link ledgerline.client.v1.TransactionRef.verify|verify} messages.
                 * @param message TransactionRef message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TransactionRef.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TransactionRef message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TransactionRef & ledgerline.client.v1.TransactionRef.$Shape} TransactionRef
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TransactionRef & ledgerline.client.v1.TransactionRef.$Shape;
            }

            namespace TransactionRef {

                /** Properties of a TransactionRef. */
                interface $Properties {

                    /** TransactionRef key */
                    key?: ledgerline.client.v1.Key.$Properties;

                    /** TransactionRef offset */
                    offset?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TransactionRef. */
                type $Shape = {
                  key?: ledgerline.client.v1.Key.$Shape;
                  offset?: number;
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of an AttemptedLeg.
             * @deprecated Use ledgerline.client.v1.AttemptedLeg.$Properties instead.
             */
            interface IAttemptedLeg extends ledgerline.client.v1.AttemptedLeg.$Properties {
            }

            /** Represents an AttemptedLeg. */
            class AttemptedLeg {

                /**
                 * Constructs a new AttemptedLeg.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.AttemptedLeg.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** AttemptedLeg from. */
                from: string;

                /** AttemptedLeg to. */
                to: string;

                /** AttemptedLeg amount. */
                amount: string;

                /**
                 * Creates a new AttemptedLeg instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns AttemptedLeg instance
                 */
                static create(properties: ledgerline.client.v1.AttemptedLeg.$Shape): ledgerline.client.v1.AttemptedLeg & ledgerline.client.v1.AttemptedLeg.$Shape;
                static create(properties?: ledgerline.client.v1.AttemptedLeg.$Properties): ledgerline.client.v1.AttemptedLeg;

                /**
                 * Encodes the specified AttemptedLeg message. Does not implicitly {@link ledgerline.client.v1.AttemptedLeg.verify|verify} messages.
                 * @param message AttemptedLeg message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.AttemptedLeg.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AttemptedLeg message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.AttemptedLeg & ledgerline.client.v1.AttemptedLeg.$Shape} AttemptedLeg
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AttemptedLeg & ledgerline.client.v1.AttemptedLeg.$Shape;
            }

            namespace AttemptedLeg {

                /** Properties of an AttemptedLeg. */
                interface $Properties {

                    /** AttemptedLeg from */
                    from?: string;

                    /** AttemptedLeg to */
                    to?: string;

                    /** AttemptedLeg amount */
                    amount?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an AttemptedLeg. */
                type $Shape = ledgerline.client.v1.AttemptedLeg.$Properties;
            }

            /** HoldState enum. */
            enum HoldState {

                /** HOLD_STATE_UNSPECIFIED value */
                HOLD_STATE_UNSPECIFIED = 0,

                /** HOLD_STATE_OPEN value */
                HOLD_STATE_OPEN = 1,

                /** HOLD_STATE_CAPTURED value */
                HOLD_STATE_CAPTURED = 2,

                /** HOLD_STATE_RELEASED value */
                HOLD_STATE_RELEASED = 3,

                /** HOLD_STATE_EXPIRED value */
                HOLD_STATE_EXPIRED = 4
            }

            /**
             * Properties of an AccountDecline.
             * @deprecated Use ledgerline.client.v1.AccountDecline.$Properties instead.
             */
            interface IAccountDecline extends ledgerline.client.v1.AccountDecline.$Properties {
            }

            /** Represents an AccountDecline. */
            class AccountDecline {

                /**
                 * Constructs a new AccountDecline.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.AccountDecline.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** AccountDecline reason. */
                reason: ledgerline.client.v1.DeclineReason;

                /** AccountDecline leg. */
                leg: number;

                /** AccountDecline account. */
                account: string;

                /** AccountDecline exactReason. */
                exactReason: ledgerline.client.v1.DeclineReason;

                /** AccountDecline operation. */
                operation: (number|null);

                /**
                 * Creates a new AccountDecline instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns AccountDecline instance
                 */
                static create(properties: ledgerline.client.v1.AccountDecline.$Shape): ledgerline.client.v1.AccountDecline & ledgerline.client.v1.AccountDecline.$Shape;
                static create(properties?: ledgerline.client.v1.AccountDecline.$Properties): ledgerline.client.v1.AccountDecline;

                /**
                 * Encodes the specified AccountDecline message. Does not implicitly {@link ledgerline.client.v1.AccountDecline.verify|verify} messages.
                 * @param message AccountDecline message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.AccountDecline.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AccountDecline message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.AccountDecline & ledgerline.client.v1.AccountDecline.$Shape} AccountDecline
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountDecline & ledgerline.client.v1.AccountDecline.$Shape;
            }

            namespace AccountDecline {

                /** Properties of an AccountDecline. */
                interface $Properties {

                    /** AccountDecline reason */
                    reason?: ledgerline.client.v1.DeclineReason;

                    /** AccountDecline leg */
                    leg?: number;

                    /** AccountDecline account */
                    account?: string;

                    /** AccountDecline exactReason */
                    exactReason?: ledgerline.client.v1.DeclineReason;

                    /** AccountDecline operation */
                    operation?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an AccountDecline. */
                type $Shape = ledgerline.client.v1.AccountDecline.$Properties;
            }

            /** DeclineReason enum. */
            enum DeclineReason {

                /** DECLINE_REASON_UNSPECIFIED value */
                DECLINE_REASON_UNSPECIFIED = 0,

                /** DECLINE_REASON_UNKNOWN_ACCOUNT value */
                DECLINE_REASON_UNKNOWN_ACCOUNT = 1,

                /** DECLINE_REASON_ASSET_MISMATCH value */
                DECLINE_REASON_ASSET_MISMATCH = 2,

                /** DECLINE_REASON_ACCOUNT_CLOSED value */
                DECLINE_REASON_ACCOUNT_CLOSED = 3,

                /** DECLINE_REASON_ACCOUNT_FROZEN value */
                DECLINE_REASON_ACCOUNT_FROZEN = 4,

                /** DECLINE_REASON_OVERFLOW value */
                DECLINE_REASON_OVERFLOW = 5,

                /** DECLINE_REASON_INSUFFICIENT_FUNDS value */
                DECLINE_REASON_INSUFFICIENT_FUNDS = 6,

                /** DECLINE_REASON_LIMIT_EXCEEDED value */
                DECLINE_REASON_LIMIT_EXCEEDED = 7,

                /** DECLINE_REASON_ACCOUNT_EXISTS value */
                DECLINE_REASON_ACCOUNT_EXISTS = 8,

                /** DECLINE_REASON_HOLD_EXISTS value */
                DECLINE_REASON_HOLD_EXISTS = 9,

                /** DECLINE_REASON_UNKNOWN_HOLD value */
                DECLINE_REASON_UNKNOWN_HOLD = 10,

                /** DECLINE_REASON_HOLD_CAPTURED value */
                DECLINE_REASON_HOLD_CAPTURED = 11,

                /** DECLINE_REASON_HOLD_RELEASED value */
                DECLINE_REASON_HOLD_RELEASED = 12,

                /** DECLINE_REASON_HOLD_EXPIRED value */
                DECLINE_REASON_HOLD_EXPIRED = 13,

                /** DECLINE_REASON_EXCEEDS_HOLD value */
                DECLINE_REASON_EXCEEDS_HOLD = 14,

                /** DECLINE_REASON_UNKNOWN_TRANSFER value */
                DECLINE_REASON_UNKNOWN_TRANSFER = 15,

                /** DECLINE_REASON_ALREADY_REVERSED value */
                DECLINE_REASON_ALREADY_REVERSED = 16,

                /** DECLINE_REASON_PERIOD_CLOSED value */
                DECLINE_REASON_PERIOD_CLOSED = 17,

                /** DECLINE_REASON_CONDITION_FAILED value */
                DECLINE_REASON_CONDITION_FAILED = 18
            }

            /**
             * Properties of a SubmitRequest.
             * @deprecated Use ledgerline.client.v1.SubmitRequest.$Properties instead.
             */
            interface ISubmitRequest extends ledgerline.client.v1.SubmitRequest.$Properties {
            }

            /** Represents a SubmitRequest. */
            class SubmitRequest {

                /**
                 * Constructs a new SubmitRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.SubmitRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** SubmitRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** SubmitRequest partition. */
                partition: number;

                /** SubmitRequest firstId. */
                firstId: number;

                /** SubmitRequest traces. */
                traces: ledgerline.client.v1.TraceContext[];

                /** SubmitRequest acceptsRuns. */
                acceptsRuns: boolean;

                /** SubmitRequest transactions. */
                transactions: ledgerline.client.v1.Transaction[];

                /**
                 * Creates a new SubmitRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns SubmitRequest instance
                 */
                static create(properties: ledgerline.client.v1.SubmitRequest.$Shape): ledgerline.client.v1.SubmitRequest & ledgerline.client.v1.SubmitRequest.$Shape;
                static create(properties?: ledgerline.client.v1.SubmitRequest.$Properties): ledgerline.client.v1.SubmitRequest;

                /**
                 * Encodes the specified SubmitRequest message. Does not implicitly {@link ledgerline.client.v1.SubmitRequest.verify|verify} messages.
                 * @param message SubmitRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.SubmitRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SubmitRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.SubmitRequest & ledgerline.client.v1.SubmitRequest.$Shape} SubmitRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.SubmitRequest & ledgerline.client.v1.SubmitRequest.$Shape;
            }

            namespace SubmitRequest {

                /** Properties of a SubmitRequest. */
                interface $Properties {

                    /** SubmitRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** SubmitRequest partition */
                    partition?: number;

                    /** SubmitRequest firstId */
                    firstId?: number;

                    /** SubmitRequest traces */
                    traces?: ledgerline.client.v1.TraceContext.$Properties[];

                    /** SubmitRequest acceptsRuns */
                    acceptsRuns?: boolean;

                    /** SubmitRequest transactions */
                    transactions?: ledgerline.client.v1.Transaction.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a SubmitRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  firstId?: number;
                  traces?: ledgerline.client.v1.TraceContext.$Shape[];
                  acceptsRuns?: boolean;
                  transactions?: ledgerline.client.v1.Transaction.$Shape[];
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a TraceContext.
             * @deprecated Use ledgerline.client.v1.TraceContext.$Properties instead.
             */
            interface ITraceContext extends ledgerline.client.v1.TraceContext.$Properties {
            }

            /** Represents a TraceContext. */
            class TraceContext {

                /**
                 * Constructs a new TraceContext.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TraceContext.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TraceContext id. */
                id: number;

                /** TraceContext traceparent. */
                traceparent: string;

                /**
                 * Creates a new TraceContext instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TraceContext instance
                 */
                static create(properties: ledgerline.client.v1.TraceContext.$Shape): ledgerline.client.v1.TraceContext & ledgerline.client.v1.TraceContext.$Shape;
                static create(properties?: ledgerline.client.v1.TraceContext.$Properties): ledgerline.client.v1.TraceContext;

                /**
                 * Encodes the specified TraceContext message. Does not implicitly {@link ledgerline.client.v1.TraceContext.verify|verify} messages.
                 * @param message TraceContext message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TraceContext.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TraceContext message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TraceContext & ledgerline.client.v1.TraceContext.$Shape} TraceContext
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TraceContext & ledgerline.client.v1.TraceContext.$Shape;
            }

            namespace TraceContext {

                /** Properties of a TraceContext. */
                interface $Properties {

                    /** TraceContext id */
                    id?: number;

                    /** TraceContext traceparent */
                    traceparent?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TraceContext. */
                type $Shape = ledgerline.client.v1.TraceContext.$Properties;
            }

            /** RefusalCode enum. */
            enum RefusalCode {

                /** REFUSAL_CODE_UNSPECIFIED value */
                REFUSAL_CODE_UNSPECIFIED = 0,

                /** REFUSAL_CODE_CONFLICT value */
                REFUSAL_CODE_CONFLICT = 1,

                /** REFUSAL_CODE_STALE value */
                REFUSAL_CODE_STALE = 2,

                /** REFUSAL_CODE_SEEN_AHEAD value */
                REFUSAL_CODE_SEEN_AHEAD = 3,

                /** REFUSAL_CODE_VOID value */
                REFUSAL_CODE_VOID = 4,

                /** REFUSAL_CODE_KEY_REUSED value */
                REFUSAL_CODE_KEY_REUSED = 5,

                /** REFUSAL_CODE_KEY_EXPIRED value */
                REFUSAL_CODE_KEY_EXPIRED = 6,

                /** REFUSAL_CODE_READ_LOCK_WITHOUT_SEEN value */
                REFUSAL_CODE_READ_LOCK_WITHOUT_SEEN = 7,

                /** REFUSAL_CODE_TOO_LARGE value */
                REFUSAL_CODE_TOO_LARGE = 8,

                /** REFUSAL_CODE_TOO_MANY_LOCKS value */
                REFUSAL_CODE_TOO_MANY_LOCKS = 9,

                /** REFUSAL_CODE_OVERLOADED value */
                REFUSAL_CODE_OVERLOADED = 10,

                /** REFUSAL_CODE_NOT_LEADER value */
                REFUSAL_CODE_NOT_LEADER = 11,

                /** REFUSAL_CODE_LEADERSHIP_LOST value */
                REFUSAL_CODE_LEADERSHIP_LOST = 12,

                /** REFUSAL_CODE_SHUTTING_DOWN value */
                REFUSAL_CODE_SHUTTING_DOWN = 13,

                /** REFUSAL_CODE_INVALID value */
                REFUSAL_CODE_INVALID = 14,

                /** REFUSAL_CODE_NO_SPACE value */
                REFUSAL_CODE_NO_SPACE = 15,

                /** REFUSAL_CODE_COMPACTED value */
                REFUSAL_CODE_COMPACTED = 16,

                /** REFUSAL_CODE_TOO_LATE value */
                REFUSAL_CODE_TOO_LATE = 17,

                /** REFUSAL_CODE_DECLINED value */
                REFUSAL_CODE_DECLINED = 18,

                /** REFUSAL_CODE_NOT_FINALIZED value */
                REFUSAL_CODE_NOT_FINALIZED = 19,

                /** REFUSAL_CODE_ACCOUNTS_FULL value */
                REFUSAL_CODE_ACCOUNTS_FULL = 20,

                /** REFUSAL_CODE_FORBIDDEN value */
                REFUSAL_CODE_FORBIDDEN = 21
            }

            /** Outcome enum. */
            enum Outcome {

                /** OUTCOME_UNSPECIFIED value */
                OUTCOME_UNSPECIFIED = 0,

                /** OUTCOME_NONE value */
                OUTCOME_NONE = 1,

                /** OUTCOME_UNKNOWN value */
                OUTCOME_UNKNOWN = 2
            }

            /**
             * Properties of a Refusal.
             * @deprecated Use ledgerline.client.v1.Refusal.$Properties instead.
             */
            interface IRefusal extends ledgerline.client.v1.Refusal.$Properties {
            }

            /** Represents a Refusal. */
            class Refusal {

                /**
                 * Constructs a new Refusal.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Refusal.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Refusal code. */
                code: ledgerline.client.v1.RefusalCode;

                /** Refusal outcome. */
                outcome: ledgerline.client.v1.Outcome;

                /** Refusal lock. */
                lock: Uint8Array;

                /** Refusal offset. */
                offset: (number|null);

                /** Refusal leader. */
                leader: string;

                /** Refusal detail. */
                detail: string;

                /** Refusal decline. */
                decline: ledgerline.client.v1.AccountDecline;

                /** Refusal duplicate. */
                duplicate: boolean;

                /** Refusal blockedBy. */
                blockedBy: ledgerline.client.v1.BlockedBy;

                /** Refusal denial. */
                denial: ledgerline.client.v1.Denial;

                /**
                 * Creates a new Refusal instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Refusal instance
                 */
                static create(properties: ledgerline.client.v1.Refusal.$Shape): ledgerline.client.v1.Refusal & ledgerline.client.v1.Refusal.$Shape;
                static create(properties?: ledgerline.client.v1.Refusal.$Properties): ledgerline.client.v1.Refusal;

                /**
                 * Encodes the specified Refusal message. Does not implicitly {@link ledgerline.client.v1.Refusal.verify|verify} messages.
                 * @param message Refusal message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Refusal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Refusal message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Refusal & ledgerline.client.v1.Refusal.$Shape} Refusal
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Refusal & ledgerline.client.v1.Refusal.$Shape;
            }

            namespace Refusal {

                /** Properties of a Refusal. */
                interface $Properties {

                    /** Refusal code */
                    code?: ledgerline.client.v1.RefusalCode;

                    /** Refusal outcome */
                    outcome?: ledgerline.client.v1.Outcome;

                    /** Refusal lock */
                    lock?: Uint8Array;

                    /** Refusal offset */
                    offset?: (number|null);

                    /** Refusal leader */
                    leader?: string;

                    /** Refusal detail */
                    detail?: string;

                    /** Refusal decline */
                    decline?: ledgerline.client.v1.AccountDecline.$Properties;

                    /** Refusal duplicate */
                    duplicate?: boolean;

                    /** Refusal blockedBy */
                    blockedBy?: ledgerline.client.v1.BlockedBy;

                    /** Refusal denial */
                    denial?: ledgerline.client.v1.Denial;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Refusal. */
                type $Shape = ledgerline.client.v1.Refusal.$Properties;
            }

            /** Denial enum. */
            enum Denial {

                /** DENIAL_UNSPECIFIED value */
                DENIAL_UNSPECIFIED = 0,

                /** DENIAL_SCOPE value */
                DENIAL_SCOPE = 1,

                /** DENIAL_ROLE value */
                DENIAL_ROLE = 2,

                /** DENIAL_PROXY value */
                DENIAL_PROXY = 3,

                /** DENIAL_SCOPED_PROXY value */
                DENIAL_SCOPED_PROXY = 4,

                /** DENIAL_CERTIFICATE value */
                DENIAL_CERTIFICATE = 5,

                /** DENIAL_CALLER_CERTIFICATE value */
                DENIAL_CALLER_CERTIFICATE = 6,

                /** DENIAL_METADATA value */
                DENIAL_METADATA = 7
            }

            /** BlockedBy enum. */
            enum BlockedBy {

                /** BLOCKED_BY_UNSPECIFIED value */
                BLOCKED_BY_UNSPECIFIED = 0,

                /** BLOCKED_BY_READ value */
                BLOCKED_BY_READ = 1,

                /** BLOCKED_BY_ORDER value */
                BLOCKED_BY_ORDER = 2
            }

            /**
             * Properties of a Result.
             * @deprecated Use ledgerline.client.v1.Result.$Properties instead.
             */
            interface IResult extends ledgerline.client.v1.Result.$Properties {
            }

            /** Represents a Result. */
            class Result {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Result.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Result id. */
                id: number;

                /** Result offset. */
                offset: number;

                /** Result duplicate. */
                duplicate: boolean;

                /** Result refusal. */
                refusal: ledgerline.client.v1.Refusal;

                /** Result accepted. */
                accepted: boolean;

                /** Result entry. */
                entry: number;

                /** Result accountOutcome. */
                accountOutcome: ledgerline.client.v1.AccountOutcome;

                /**
                 * Creates a new Result instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Result instance
                 */
                static create(properties: ledgerline.client.v1.Result.$Shape): ledgerline.client.v1.Result & ledgerline.client.v1.Result.$Shape;
                static create(properties?: ledgerline.client.v1.Result.$Properties): ledgerline.client.v1.Result;

                /**
                 * Encodes the specified Result message. Does not implicitly {@link ledgerline.client.v1.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Result.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Result & ledgerline.client.v1.Result.$Shape} Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Result & ledgerline.client.v1.Result.$Shape;
            }

            namespace Result {

                /** Properties of a Result. */
                interface $Properties {

                    /** Result id */
                    id?: number;

                    /** Result offset */
                    offset?: number;

                    /** Result duplicate */
                    duplicate?: boolean;

                    /** Result refusal */
                    refusal?: ledgerline.client.v1.Refusal.$Properties;

                    /** Result accepted */
                    accepted?: boolean;

                    /** Result entry */
                    entry?: number;

                    /** Result accountOutcome */
                    accountOutcome?: ledgerline.client.v1.AccountOutcome.$Properties;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Result. */
                type $Shape = {
                  id?: number;
                  offset?: number;
                  duplicate?: boolean;
                  refusal?: ledgerline.client.v1.Refusal.$Shape;
                  accepted?: boolean;
                  entry?: number;
                  accountOutcome?: ledgerline.client.v1.AccountOutcome.$Shape;
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of an EntryPlace.
             * @deprecated Use ledgerline.client.v1.EntryPlace.$Properties instead.
             */
            interface IEntryPlace extends ledgerline.client.v1.EntryPlace.$Properties {
            }

            /** Represents an EntryPlace. */
            class EntryPlace {

                /**
                 * Constructs a new EntryPlace.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.EntryPlace.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** EntryPlace index. */
                index: number;

                /** EntryPlace digest. */
                digest: Uint8Array;

                /**
                 * Creates a new EntryPlace instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns EntryPlace instance
                 */
                static create(properties: ledgerline.client.v1.EntryPlace.$Shape): ledgerline.client.v1.EntryPlace & ledgerline.client.v1.EntryPlace.$Shape;
                static create(properties?: ledgerline.client.v1.EntryPlace.$Properties): ledgerline.client.v1.EntryPlace;

                /**
                 * Encodes the specified EntryPlace message. Does not implicitly {@link ledgerline.client.v1.EntryPlace.verify|verify} messages.
                 * @param message EntryPlace message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.EntryPlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an EntryPlace message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.EntryPlace & ledgerline.client.v1.EntryPlace.$Shape} EntryPlace
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.EntryPlace & ledgerline.client.v1.EntryPlace.$Shape;
            }

            namespace EntryPlace {

                /** Properties of an EntryPlace. */
                interface $Properties {

                    /** EntryPlace index */
                    index?: number;

                    /** EntryPlace digest */
                    digest?: Uint8Array;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an EntryPlace. */
                type $Shape = ledgerline.client.v1.EntryPlace.$Properties;
            }

            /**
             * Properties of a CommittedRun.
             * @deprecated Use ledgerline.client.v1.CommittedRun.$Properties instead.
             */
            interface ICommittedRun extends ledgerline.client.v1.CommittedRun.$Properties {
            }

            /** Represents a CommittedRun. */
            class CommittedRun {

                /**
                 * Constructs a new CommittedRun.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.CommittedRun.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** CommittedRun firstId. */
                firstId: number;

                /** CommittedRun firstOffset. */
                firstOffset: number;

                /** CommittedRun count. */
                count: number;

                /** CommittedRun entry. */
                entry: number;

                /** CommittedRun balances. */
                balances: number[];

                /**
                 * Creates a new CommittedRun instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns CommittedRun instance
                 */
                static create(properties: ledgerline.client.v1.CommittedRun.$Shape): ledgerline.client.v1.CommittedRun & ledgerline.client.v1.CommittedRun.$Shape;
                static create(properties?: ledgerline.client.v1.CommittedRun.$Properties): ledgerline.client.v1.CommittedRun;

                /**
                 * Encodes the specified CommittedRun message. Does not implicitly {@link ledgerline.client.v1.CommittedRun.verify|verify} messages.
                 * @param message CommittedRun message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.CommittedRun.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CommittedRun message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.CommittedRun & ledgerline.client.v1.CommittedRun.$Shape} CommittedRun
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.CommittedRun & ledgerline.client.v1.CommittedRun.$Shape;
            }

            namespace CommittedRun {

                /** Properties of a CommittedRun. */
                interface $Properties {

                    /** CommittedRun firstId */
                    firstId?: number;

                    /** CommittedRun firstOffset */
                    firstOffset?: number;

                    /** CommittedRun count */
                    count?: number;

                    /** CommittedRun entry */
                    entry?: number;

                    /** CommittedRun balances */
                    balances?: number[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a CommittedRun. */
                type $Shape = ledgerline.client.v1.CommittedRun.$Properties;
            }

            /**
             * Properties of a SubmitResponse.
             * @deprecated Use ledgerline.client.v1.SubmitResponse.$Properties instead.
             */
            interface ISubmitResponse extends ledgerline.client.v1.SubmitResponse.$Properties {
            }

            /** Represents a SubmitResponse. */
            class SubmitResponse {

                /**
                 * Constructs a new SubmitResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.SubmitResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** SubmitResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** SubmitResponse partition. */
                partition: number;

                /** SubmitResponse appliedOffset. */
                appliedOffset: number;

                /** SubmitResponse leader. */
                leader: string;

                /** SubmitResponse entries. */
                entries: ledgerline.client.v1.EntryPlace[];

                /** SubmitResponse runs. */
                runs: ledgerline.client.v1.CommittedRun[];

                /** SubmitResponse acceptsPackedLegs. */
                acceptsPackedLegs: boolean;

                /** SubmitResponse results. */
                results: ledgerline.client.v1.Result[];

                /**
                 * Creates a new SubmitResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns SubmitResponse instance
                 */
                static create(properties: ledgerline.client.v1.SubmitResponse.$Shape): ledgerline.client.v1.SubmitResponse & ledgerline.client.v1.SubmitResponse.$Shape;
                static create(properties?: ledgerline.client.v1.SubmitResponse.$Properties): ledgerline.client.v1.SubmitResponse;

                /**
                 * Encodes the specified SubmitResponse message. Does not implicitly {@link ledgerline.client.v1.SubmitResponse.verify|verify} messages.
                 * @param message SubmitResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.SubmitResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SubmitResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.SubmitResponse & ledgerline.client.v1.SubmitResponse.$Shape} SubmitResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.SubmitResponse & ledgerline.client.v1.SubmitResponse.$Shape;
            }

            namespace SubmitResponse {

                /** Properties of a SubmitResponse. */
                interface $Properties {

                    /** SubmitResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** SubmitResponse partition */
                    partition?: number;

                    /** SubmitResponse appliedOffset */
                    appliedOffset?: number;

                    /** SubmitResponse leader */
                    leader?: string;

                    /** SubmitResponse entries */
                    entries?: ledgerline.client.v1.EntryPlace.$Properties[];

                    /** SubmitResponse runs */
                    runs?: ledgerline.client.v1.CommittedRun.$Properties[];

                    /** SubmitResponse acceptsPackedLegs */
                    acceptsPackedLegs?: boolean;

                    /** SubmitResponse results */
                    results?: ledgerline.client.v1.Result.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a SubmitResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  partition?: number;
                  appliedOffset?: number;
                  leader?: string;
                  entries?: ledgerline.client.v1.EntryPlace.$Shape[];
                  runs?: ledgerline.client.v1.CommittedRun.$Shape[];
                  acceptsPackedLegs?: boolean;
                  results?: ledgerline.client.v1.Result.$Shape[];
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a SubmitOneRequest.
             * @deprecated Use ledgerline.client.v1.SubmitOneRequest.$Properties instead.
             */
            interface ISubmitOneRequest extends ledgerline.client.v1.SubmitOneRequest.$Properties {
            }

            /** Represents a SubmitOneRequest. */
            class SubmitOneRequest {

                /**
                 * Constructs a new SubmitOneRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.SubmitOneRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** SubmitOneRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** SubmitOneRequest partition. */
                partition: number;

                /** SubmitOneRequest transaction. */
                transaction: ledgerline.client.v1.Transaction;

                /**
                 * Creates a new SubmitOneRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns SubmitOneRequest instance
                 */
                static create(properties: ledgerline.client.v1.SubmitOneRequest.$Shape): ledgerline.client.v1.SubmitOneRequest & ledgerline.client.v1.SubmitOneRequest.$Shape;
                static create(properties?: ledgerline.client.v1.SubmitOneRequest.$Properties): ledgerline.client.v1.SubmitOneRequest;

                /**
                 * Encodes the specified SubmitOneRequest message. Does not implicitly {@link ledgerline.client.v1.SubmitOneRequest.verify|verify} messages.
                 * @param message SubmitOneRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.SubmitOneRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SubmitOneRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.SubmitOneRequest & ledgerline.client.v1.SubmitOneRequest.$Shape} SubmitOneRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.SubmitOneRequest & ledgerline.client.v1.SubmitOneRequest.$Shape;
            }

            namespace SubmitOneRequest {

                /** Properties of a SubmitOneRequest. */
                interface $Properties {

                    /** SubmitOneRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** SubmitOneRequest partition */
                    partition?: number;

                    /** SubmitOneRequest transaction */
                    transaction?: ledgerline.client.v1.Transaction.$Properties;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a SubmitOneRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  transaction?: ledgerline.client.v1.Transaction.$Shape;
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a SubmitOneResponse.
             * @deprecated Use ledgerline.client.v1.SubmitOneResponse.$Properties instead.
             */
            interface ISubmitOneResponse extends ledgerline.client.v1.SubmitOneResponse.$Properties {
            }

            /** Represents a SubmitOneResponse. */
            class SubmitOneResponse {

                /**
                 * Constructs a new SubmitOneResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.SubmitOneResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** SubmitOneResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** SubmitOneResponse result. */
                result: ledgerline.client.v1.Result;

                /** SubmitOneResponse entry. */
                entry: ledgerline.client.v1.EntryPlace;

                /** SubmitOneResponse leaderAddress. */
                leaderAddress: string;

                /**
                 * Creates a new SubmitOneResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns SubmitOneResponse instance
                 */
                static create(properties: ledgerline.client.v1.SubmitOneResponse.$Shape): ledgerline.client.v1.SubmitOneResponse & ledgerline.client.v1.SubmitOneResponse.$Shape;
                static create(properties?: ledgerline.client.v1.SubmitOneResponse.$Properties): ledgerline.client.v1.SubmitOneResponse;

                /**
                 * Encodes the specified SubmitOneResponse message. Does not implicitly {@link ledgerline.client.v1.SubmitOneResponse.verify|verify} messages.
                 * @param message SubmitOneResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.SubmitOneResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SubmitOneResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.SubmitOneResponse & ledgerline.client.v1.SubmitOneResponse.$Shape} SubmitOneResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.SubmitOneResponse & ledgerline.client.v1.SubmitOneResponse.$Shape;
            }

            namespace SubmitOneResponse {

                /** Properties of a SubmitOneResponse. */
                interface $Properties {

                    /** SubmitOneResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** SubmitOneResponse result */
                    result?: ledgerline.client.v1.Result.$Properties;

                    /** SubmitOneResponse entry */
                    entry?: ledgerline.client.v1.EntryPlace.$Properties;

                    /** SubmitOneResponse leaderAddress */
                    leaderAddress?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a SubmitOneResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  result?: ledgerline.client.v1.Result.$Shape;
                  entry?: ledgerline.client.v1.EntryPlace.$Shape;
                  leaderAddress?: string;
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a TailRequest.
             * @deprecated Use ledgerline.client.v1.TailRequest.$Properties instead.
             */
            interface ITailRequest extends ledgerline.client.v1.TailRequest.$Properties {
            }

            /** Represents a TailRequest. */
            class TailRequest {

                /**
                 * Constructs a new TailRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TailRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TailRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** TailRequest partition. */
                partition: number;

                /** TailRequest fromOffset. */
                fromOffset: number;

                /** TailRequest toOffset. */
                toOffset: number;

                /** TailRequest filter. */
                filter: ledgerline.client.v1.TailFilter;

                /** TailRequest omitData. */
                omitData: boolean;

                /**
                 * Creates a new TailRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TailRequest instance
                 */
                static create(properties: ledgerline.client.v1.TailRequest.$Shape): ledgerline.client.v1.TailRequest & ledgerline.client.v1.TailRequest.$Shape;
                static create(properties?: ledgerline.client.v1.TailRequest.$Properties): ledgerline.client.v1.TailRequest;

                /**
                 * Encodes the specified TailRequest message. Does not implicitly {@link ledgerline.client.v1.TailRequest.verify|verify} messages.
                 * @param message TailRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TailRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TailRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TailRequest & ledgerline.client.v1.TailRequest.$Shape} TailRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TailRequest & ledgerline.client.v1.TailRequest.$Shape;
            }

            namespace TailRequest {

                /** Properties of a TailRequest. */
                interface $Properties {

                    /** TailRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** TailRequest partition */
                    partition?: number;

                    /** TailRequest fromOffset */
                    fromOffset?: number;

                    /** TailRequest toOffset */
                    toOffset?: number;

                    /** TailRequest filter */
                    filter?: ledgerline.client.v1.TailFilter.$Properties;

                    /** TailRequest omitData */
                    omitData?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TailRequest. */
                type $Shape = ledgerline.client.v1.TailRequest.$Properties;
            }

            /**
             * Properties of a TailFilter.
             * @deprecated Use ledgerline.client.v1.TailFilter.$Properties instead.
             */
            interface ITailFilter extends ledgerline.client.v1.TailFilter.$Properties {
            }

            /** Represents a TailFilter. */
            class TailFilter {

                /**
                 * Constructs a new TailFilter.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TailFilter.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TailFilter types. */
                types: string[];

                /** TailFilter headers. */
                headers: number[];

                /** TailFilter lockPrefixes. */
                lockPrefixes: Uint8Array[];

                /** TailFilter accounts. */
                accounts: string[];

                /** TailFilter tags. */
                tags: ledgerline.client.v1.Tag[];

                /**
                 * Creates a new TailFilter instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TailFilter instance
                 */
                static create(properties: ledgerline.client.v1.TailFilter.$Shape): ledgerline.client.v1.TailFilter & ledgerline.client.v1.TailFilter.$Shape;
                static create(properties?: ledgerline.client.v1.TailFilter.$Properties): ledgerline.client.v1.TailFilter;

                /**
                 * Encodes the specified TailFilter message. Does not implicitly {@link ledgerline.client.v1.TailFilter.verify|verify} messages.
                 * @param message TailFilter message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TailFilter.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TailFilter message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TailFilter & ledgerline.client.v1.TailFilter.$Shape} TailFilter
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TailFilter & ledgerline.client.v1.TailFilter.$Shape;
            }

            namespace TailFilter {

                /** Properties of a TailFilter. */
                interface $Properties {

                    /** TailFilter types */
                    types?: string[];

                    /** TailFilter headers */
                    headers?: number[];

                    /** TailFilter lockPrefixes */
                    lockPrefixes?: Uint8Array[];

                    /** TailFilter accounts */
                    accounts?: string[];

                    /** TailFilter tags */
                    tags?: ledgerline.client.v1.Tag.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TailFilter. */
                type $Shape = ledgerline.client.v1.TailFilter.$Properties;
            }

            /**
             * Properties of a Selection.
             * @deprecated Use ledgerline.client.v1.Selection.$Properties instead.
             */
            interface ISelection extends ledgerline.client.v1.Selection.$Properties {
            }

            /** Represents a Selection. */
            class Selection {

                /**
                 * Constructs a new Selection.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Selection.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Selection fromOffset. */
                fromOffset: number;

                /** Selection positions. */
                positions: number[];

                /**
                 * Creates a new Selection instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Selection instance
                 */
                static create(properties: ledgerline.client.v1.Selection.$Shape): ledgerline.client.v1.Selection & ledgerline.client.v1.Selection.$Shape;
                static create(properties?: ledgerline.client.v1.Selection.$Properties): ledgerline.client.v1.Selection;

                /**
                 * Encodes the specified Selection message. Does not implicitly {@link ledgerline.client.v1.Selection.verify|verify} messages.
                 * @param message Selection message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Selection.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Selection message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Selection & ledgerline.client.v1.Selection.$Shape} Selection
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Selection & ledgerline.client.v1.Selection.$Shape;
            }

            namespace Selection {

                /** Properties of a Selection. */
                interface $Properties {

                    /** Selection fromOffset */
                    fromOffset?: number;

                    /** Selection positions */
                    positions?: number[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Selection. */
                type $Shape = ledgerline.client.v1.Selection.$Properties;
            }

            /**
             * Properties of a TailBatch.
             * @deprecated Use ledgerline.client.v1.TailBatch.$Properties instead.
             */
            interface ITailBatch extends ledgerline.client.v1.TailBatch.$Properties {
            }

            /** Represents a TailBatch. */
            class TailBatch {

                /**
                 * Constructs a new TailBatch.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TailBatch.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TailBatch firstOffset. */
                firstOffset: number;

                /** TailBatch index. */
                index: number;

                /** TailBatch term. */
                term: number;

                /** TailBatch timestamp. */
                timestamp: number;

                /** TailBatch count. */
                count: number;

                /** TailBatch digest. */
                digest: Uint8Array;

                /** TailBatch selection. */
                selection: ledgerline.client.v1.Selection;

                /** TailBatch accountOutcomes. */
                accountOutcomes: ledgerline.client.v1.AccountOutcome[];

                /** TailBatch transactions. */
                transactions: ledgerline.client.v1.Transaction[];

                /**
                 * Creates a new TailBatch instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TailBatch instance
                 */
                static create(properties: ledgerline.client.v1.TailBatch.$Shape): ledgerline.client.v1.TailBatch & ledgerline.client.v1.TailBatch.$Shape;
                static create(properties?: ledgerline.client.v1.TailBatch.$Properties): ledgerline.client.v1.TailBatch;

                /**
                 * Encodes the specified TailBatch message. Does not implicitly {@link ledgerline.client.v1.TailBatch.verify|verify} messages.
                 * @param message TailBatch message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TailBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TailBatch message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TailBatch & ledgerline.client.v1.TailBatch.$Shape} TailBatch
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TailBatch & ledgerline.client.v1.TailBatch.$Shape;
            }

            namespace TailBatch {

                /** Properties of a TailBatch. */
                interface $Properties {

                    /** TailBatch firstOffset */
                    firstOffset?: number;

                    /** TailBatch index */
                    index?: number;

                    /** TailBatch term */
                    term?: number;

                    /** TailBatch timestamp */
                    timestamp?: number;

                    /** TailBatch count */
                    count?: number;

                    /** TailBatch digest */
                    digest?: Uint8Array;

                    /** TailBatch selection */
                    selection?: ledgerline.client.v1.Selection.$Properties;

                    /** TailBatch accountOutcomes */
                    accountOutcomes?: ledgerline.client.v1.AccountOutcome.$Properties[];

                    /** TailBatch transactions */
                    transactions?: ledgerline.client.v1.Transaction.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TailBatch. */
                type $Shape = {
                  firstOffset?: number;
                  index?: number;
                  term?: number;
                  timestamp?: number;
                  count?: number;
                  digest?: Uint8Array;
                  selection?: ledgerline.client.v1.Selection.$Shape;
                  accountOutcomes?: ledgerline.client.v1.AccountOutcome.$Shape[];
                  transactions?: ledgerline.client.v1.Transaction.$Shape[];
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a TailMessage.
             * @deprecated Use ledgerline.client.v1.TailMessage.$Properties instead.
             */
            interface ITailMessage extends ledgerline.client.v1.TailMessage.$Properties {
            }

            /** Represents a TailMessage. */
            class TailMessage {

                /**
                 * Constructs a new TailMessage.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TailMessage.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TailMessage hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** TailMessage partition. */
                partition: number;

                /** TailMessage appliedOffset. */
                appliedOffset: number;

                /** TailMessage leader. */
                leader: string;

                /** TailMessage batches. */
                batches: ledgerline.client.v1.TailBatch[];

                /**
                 * Creates a new TailMessage instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TailMessage instance
                 */
                static create(properties: ledgerline.client.v1.TailMessage.$Shape): ledgerline.client.v1.TailMessage & ledgerline.client.v1.TailMessage.$Shape;
                static create(properties?: ledgerline.client.v1.TailMessage.$Properties): ledgerline.client.v1.TailMessage;

                /**
                 * Encodes the specified TailMessage message. Does not implicitly {@link ledgerline.client.v1.TailMessage.verify|verify} messages.
                 * @param message TailMessage message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TailMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TailMessage message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TailMessage & ledgerline.client.v1.TailMessage.$Shape} TailMessage
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TailMessage & ledgerline.client.v1.TailMessage.$Shape;
            }

            namespace TailMessage {

                /** Properties of a TailMessage. */
                interface $Properties {

                    /** TailMessage hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** TailMessage partition */
                    partition?: number;

                    /** TailMessage appliedOffset */
                    appliedOffset?: number;

                    /** TailMessage leader */
                    leader?: string;

                    /** TailMessage batches */
                    batches?: ledgerline.client.v1.TailBatch.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TailMessage. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  partition?: number;
                  appliedOffset?: number;
                  leader?: string;
                  batches?: ledgerline.client.v1.TailBatch.$Shape[];
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a Key.
             * @deprecated Use ledgerline.client.v1.Key.$Properties instead.
             */
            interface IKey extends ledgerline.client.v1.Key.$Properties {
            }

            /** Represents a Key. */
            class Key {

                /**
                 * Constructs a new Key.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Key.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Key generated. */
                generated: (Uint8Array|null);

                /** Key named. */
                named: (Uint8Array|null);

                /** Key kind. */
                kind?: ("generated"|"named");

                /**
                 * Creates a new Key instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Key instance
                 */
                static create(properties: ledgerline.client.v1.Key.$Shape): ledgerline.client.v1.Key & ledgerline.client.v1.Key.$Shape;
                static create(properties?: ledgerline.client.v1.Key.$Properties): ledgerline.client.v1.Key;

                /**
                 * Encodes the specified Key message. Does not implicitly {@link ledgerline.client.v1.Key.verify|verify} messages.
                 * @param message Key message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Key.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Key message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Key & ledgerline.client.v1.Key.$Shape} Key
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Key & ledgerline.client.v1.Key.$Shape;
            }

            namespace Key {

                /** Properties of a Key. */
                interface $Properties {

                    /** Key generated */
                    generated?: (Uint8Array|null);

                    /** Key named */
                    named?: (Uint8Array|null);

                    /** Key kind */
                    kind?: ("generated"|"named");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a Key. */
                type $Shape = {
                  generated?: Uint8Array|null;
                  named?: Uint8Array|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ kind?: undefined; generated?: null; named?: null }|{ kind?: "generated"; generated: Uint8Array; named?: null }|{ kind?: "named"; generated?: null; named: Uint8Array })
                );
            }

            /**
             * Properties of a LookupRequest.
             * @deprecated Use ledgerline.client.v1.LookupRequest.$Properties instead.
             */
            interface ILookupRequest extends ledgerline.client.v1.LookupRequest.$Properties {
            }

            /** Represents a LookupRequest. */
            class LookupRequest {

                /**
                 * Constructs a new LookupRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.LookupRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LookupRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** LookupRequest partition. */
                partition: number;

                /** LookupRequest key. */
                key: ledgerline.client.v1.Key;

                /**
                 * Creates a new LookupRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LookupRequest instance
                 */
                static create(properties: ledgerline.client.v1.LookupRequest.$Shape): ledgerline.client.v1.LookupRequest & ledgerline.client.v1.LookupRequest.$Shape;
                static create(properties?: ledgerline.client.v1.LookupRequest.$Properties): ledgerline.client.v1.LookupRequest;

                /**
                 * Encodes the specified LookupRequest message. Does not implicitly {@link ledgerline.client.v1.LookupRequest.verify|verify} messages.
                 * @param message LookupRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.LookupRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LookupRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.LookupRequest & ledgerline.client.v1.LookupRequest.$Shape} LookupRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LookupRequest & ledgerline.client.v1.LookupRequest.$Shape;
            }

            namespace LookupRequest {

                /** Properties of a LookupRequest. */
                interface $Properties {

                    /** LookupRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** LookupRequest partition */
                    partition?: number;

                    /** LookupRequest key */
                    key?: ledgerline.client.v1.Key.$Properties;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LookupRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  key?: ledgerline.client.v1.Key.$Shape;
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a LookupResponse.
             * @deprecated Use ledgerline.client.v1.LookupResponse.$Properties instead.
             */
            interface ILookupResponse extends ledgerline.client.v1.LookupResponse.$Properties {
            }

            /** Represents a LookupResponse. */
            class LookupResponse {

                /**
                 * Constructs a new LookupResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.LookupResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LookupResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** LookupResponse committed. */
                committed: (ledgerline.client.v1.LookupResponse.Found|null);

                /** LookupResponse notYet. */
                notYet: (ledgerline.client.v1.LookupResponse.NotYet|null);

                /** LookupResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** LookupResponse answer. */
                answer?: ("committed"|"notYet"|"refusal");

                /**
                 * Creates a new LookupResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LookupResponse instance
                 */
                static create(properties: ledgerline.client.v1.LookupResponse.$Shape): ledgerline.client.v1.LookupResponse & ledgerline.client.v1.LookupResponse.$Shape;
                static create(properties?: ledgerline.client.v1.LookupResponse.$Properties): ledgerline.client.v1.LookupResponse;

                /**
                 * Encodes the specified LookupResponse message. Does not implicitly {@link ledgerline.client.v1.LookupResponse.verify|verify} messages.
                 * @param message LookupResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.LookupResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LookupResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.LookupResponse & ledgerline.client.v1.LookupResponse.$Shape} LookupResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LookupResponse & ledgerline.client.v1.LookupResponse.$Shape;
            }

            namespace LookupResponse {

                /** Properties of a LookupResponse. */
                interface $Properties {

                    /** LookupResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** LookupResponse committed */
                    committed?: (ledgerline.client.v1.LookupResponse.Found.$Properties|null);

                    /** LookupResponse notYet */
                    notYet?: (ledgerline.client.v1.LookupResponse.NotYet.$Properties|null);

                    /** LookupResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** LookupResponse answer */
                    answer?: ("committed"|"notYet"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a LookupResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  committed?: ledgerline.client.v1.LookupResponse.Found.$Shape|null;
                  notYet?: ledgerline.client.v1.LookupResponse.NotYet.$Shape|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; committed?: null; notYet?: null; refusal?: null }|{ answer?: "committed"; committed: ledgerline.client.v1.LookupResponse.Found.$Shape; notYet?: null; refusal?: null }|{ answer?: "notYet"; committed?: null; notYet: ledgerline.client.v1.LookupResponse.NotYet.$Shape; refusal?: null }|{ answer?: "refusal"; committed?: null; notYet?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );

                /**
                 * Properties of a Found.
                 * @deprecated Use ledgerline.client.v1.LookupResponse.Found.$Properties instead.
                 */
                interface IFound extends ledgerline.client.v1.LookupResponse.Found.$Properties {
                }

                /** Represents a Found. */
                class Found {

                    /**
                     * Constructs a new Found.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.LookupResponse.Found.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Found offset. */
                    offset: number;

                    /** Found isVoid. */
                    isVoid: boolean;

                    /** Found decline. */
                    decline: ledgerline.client.v1.AccountDecline;

                    /**
                     * Creates a new Found instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Found instance
                     */
                    static create(properties: ledgerline.client.v1.LookupResponse.Found.$Shape): ledgerline.client.v1.LookupResponse.Found & ledgerline.client.v1.LookupResponse.Found.$Shape;
                    static create(properties?: ledgerline.client.v1.LookupResponse.Found.$Properties): ledgerline.client.v1.LookupResponse.Found;

                    /**
                     * Encodes the specified Found message. Does not implicitly {@link ledgerline.client.v1.LookupResponse.Found.verify|verify} messages.
                     * @param message Found message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.LookupResponse.Found.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Found message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.LookupResponse.Found & ledgerline.client.v1.LookupResponse.Found.$Shape} Found
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LookupResponse.Found & ledgerline.client.v1.LookupResponse.Found.$Shape;
                }

                namespace Found {

                    /** Properties of a Found. */
                    interface $Properties {

                        /** Found offset */
                        offset?: number;

                        /** Found isVoid */
                        isVoid?: boolean;

                        /** Found decline */
                        decline?: ledgerline.client.v1.AccountDecline.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Found. */
                    type $Shape = ledgerline.client.v1.LookupResponse.Found.$Properties;
                }

                /**
                 * Properties of a NotYet.
                 * @deprecated Use ledgerline.client.v1.LookupResponse.NotYet.$Properties instead.
                 */
                interface INotYet extends ledgerline.client.v1.LookupResponse.NotYet.$Properties {
                }

                /** Represents a NotYet. */
                class NotYet {

                    /**
                     * Constructs a new NotYet.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.LookupResponse.NotYet.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /**
                     * Creates a new NotYet instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns NotYet instance
                     */
                    static create(properties: ledgerline.client.v1.LookupResponse.NotYet.$Shape): ledgerline.client.v1.LookupResponse.NotYet & ledgerline.client.v1.LookupResponse.NotYet.$Shape;
                    static create(properties?: ledgerline.client.v1.LookupResponse.NotYet.$Properties): ledgerline.client.v1.LookupResponse.NotYet;

                    /**
                     * Encodes the specified NotYet message. Does not implicitly {@link ledgerline.client.v1.LookupResponse.NotYet.verify|verify} messages.
                     * @param message NotYet message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.LookupResponse.NotYet.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a NotYet message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.LookupResponse.NotYet & ledgerline.client.v1.LookupResponse.NotYet.$Shape} NotYet
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LookupResponse.NotYet & ledgerline.client.v1.LookupResponse.NotYet.$Shape;
                }

                namespace NotYet {

                    /** Properties of a NotYet. */
                    interface $Properties {

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a NotYet. */
                    type $Shape = ledgerline.client.v1.LookupResponse.NotYet.$Properties;
                }
            }

            /**
             * Properties of a ResolveRequest.
             * @deprecated Use ledgerline.client.v1.ResolveRequest.$Properties instead.
             */
            interface IResolveRequest extends ledgerline.client.v1.ResolveRequest.$Properties {
            }

            /** Represents a ResolveRequest. */
            class ResolveRequest {

                /**
                 * Constructs a new ResolveRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ResolveRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ResolveRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ResolveRequest partition. */
                partition: number;

                /** ResolveRequest key. */
                key: ledgerline.client.v1.Key;

                /**
                 * Creates a new ResolveRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ResolveRequest instance
                 */
                static create(properties: ledgerline.client.v1.ResolveRequest.$Shape): ledgerline.client.v1.ResolveRequest & ledgerline.client.v1.ResolveRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ResolveRequest.$Properties): ledgerline.client.v1.ResolveRequest;

                /**
                 * Encodes the specified ResolveRequest message. Does not implicitly {@link ledgerline.client.v1.ResolveRequest.verify|verify} messages.
                 * @param message ResolveRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ResolveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ResolveRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ResolveRequest & ledgerline.client.v1.ResolveRequest.$Shape} ResolveRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ResolveRequest & ledgerline.client.v1.ResolveRequest.$Shape;
            }

            namespace ResolveRequest {

                /** Properties of a ResolveRequest. */
                interface $Properties {

                    /** ResolveRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ResolveRequest partition */
                    partition?: number;

                    /** ResolveRequest key */
                    key?: ledgerline.client.v1.Key.$Properties;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ResolveRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  key?: ledgerline.client.v1.Key.$Shape;
                  $unknowns?: Uint8Array[];
                };
            }

            /**
             * Properties of a ResolveResponse.
             * @deprecated Use ledgerline.client.v1.ResolveResponse.$Properties instead.
             */
            interface IResolveResponse extends ledgerline.client.v1.ResolveResponse.$Properties {
            }

            /** Represents a ResolveResponse. */
            class ResolveResponse {

                /**
                 * Constructs a new ResolveResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ResolveResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ResolveResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ResolveResponse committed. */
                committed: (number|null);

                /** ResolveResponse void. */
                void: (number|null);

                /** ResolveResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** ResolveResponse decline. */
                decline: ledgerline.client.v1.AccountDecline;

                /** ResolveResponse answer. */
                answer?: ("committed"|"void"|"refusal");

                /**
                 * Creates a new ResolveResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ResolveResponse instance
                 */
                static create(properties: ledgerline.client.v1.ResolveResponse.$Shape): ledgerline.client.v1.ResolveResponse & ledgerline.client.v1.ResolveResponse.$Shape;
                static create(properties?: ledgerline.client.v1.ResolveResponse.$Properties): ledgerline.client.v1.ResolveResponse;

                /**
                 * Encodes the specified ResolveResponse message. Does not implicitly {@link ledgerline.client.v1.ResolveResponse.verify|verify} messages.
                 * @param message ResolveResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ResolveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ResolveResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ResolveResponse & ledgerline.client.v1.ResolveResponse.$Shape} ResolveResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ResolveResponse & ledgerline.client.v1.ResolveResponse.$Shape;
            }

            namespace ResolveResponse {

                /** Properties of a ResolveResponse. */
                interface $Properties {

                    /** ResolveResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ResolveResponse committed */
                    committed?: (number|null);

                    /** ResolveResponse void */
                    "void"?: (number|null);

                    /** ResolveResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** ResolveResponse decline */
                    decline?: ledgerline.client.v1.AccountDecline.$Properties;

                    /** ResolveResponse answer */
                    answer?: ("committed"|"void"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ResolveResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  committed?: number|null;
                  "void"?: number|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  decline?: ledgerline.client.v1.AccountDecline.$Shape;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; committed?: null; "void"?: null; refusal?: null }|{ answer?: "committed"; committed: number; "void"?: null; refusal?: null }|{ answer?: "void"; committed?: null; "void": number; refusal?: null }|{ answer?: "refusal"; committed?: null; "void"?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );
            }

            /**
             * Properties of a CommittedOffsetRequest.
             * @deprecated Use ledgerline.client.v1.CommittedOffsetRequest.$Properties instead.
             */
            interface ICommittedOffsetRequest extends ledgerline.client.v1.CommittedOffsetRequest.$Properties {
            }

            /** Represents a CommittedOffsetRequest. */
            class CommittedOffsetRequest {

                /**
                 * Constructs a new CommittedOffsetRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.CommittedOffsetRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** CommittedOffsetRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** CommittedOffsetRequest partition. */
                partition: number;

                /**
                 * Creates a new CommittedOffsetRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns CommittedOffsetRequest instance
                 */
                static create(properties: ledgerline.client.v1.CommittedOffsetRequest.$Shape): ledgerline.client.v1.CommittedOffsetRequest & ledgerline.client.v1.CommittedOffsetRequest.$Shape;
                static create(properties?: ledgerline.client.v1.CommittedOffsetRequest.$Properties): ledgerline.client.v1.CommittedOffsetRequest;

                /**
                 * Encodes the specified CommittedOffsetRequest message. Does not implicitly {@link ledgerline.client.v1.CommittedOffsetRequest.verify|verify} messages.
                 * @param message CommittedOffsetRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.CommittedOffsetRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CommittedOffsetRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.CommittedOffsetRequest & ledgerline.client.v1.CommittedOffsetRequest.$Shape} CommittedOffsetRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.CommittedOffsetRequest & ledgerline.client.v1.CommittedOffsetRequest.$Shape;
            }

            namespace CommittedOffsetRequest {

                /** Properties of a CommittedOffsetRequest. */
                interface $Properties {

                    /** CommittedOffsetRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** CommittedOffsetRequest partition */
                    partition?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a CommittedOffsetRequest. */
                type $Shape = ledgerline.client.v1.CommittedOffsetRequest.$Properties;
            }

            /**
             * Properties of a CommittedOffsetResponse.
             * @deprecated Use ledgerline.client.v1.CommittedOffsetResponse.$Properties instead.
             */
            interface ICommittedOffsetResponse extends ledgerline.client.v1.CommittedOffsetResponse.$Properties {
            }

            /** Represents a CommittedOffsetResponse. */
            class CommittedOffsetResponse {

                /**
                 * Constructs a new CommittedOffsetResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.CommittedOffsetResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** CommittedOffsetResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** CommittedOffsetResponse offset. */
                offset: (number|null);

                /** CommittedOffsetResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** CommittedOffsetResponse time. */
                time: (number|null);

                /** CommittedOffsetResponse answer. */
                answer?: ("offset"|"refusal");

                /**
                 * Creates a new CommittedOffsetResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns CommittedOffsetResponse instance
                 */
                static create(properties: ledgerline.client.v1.CommittedOffsetResponse.$Shape): ledgerline.client.v1.CommittedOffsetResponse & ledgerline.client.v1.CommittedOffsetResponse.$Shape;
                static create(properties?: ledgerline.client.v1.CommittedOffsetResponse.$Properties): ledgerline.client.v1.CommittedOffsetResponse;

                /**
                 * Encodes the specified CommittedOffsetResponse message. Does not implicitly {@link ledgerline.client.v1.CommittedOffsetResponse.verify|verify} messages.
                 * @param message CommittedOffsetResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.CommittedOffsetResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CommittedOffsetResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.CommittedOffsetResponse & ledgerline.client.v1.CommittedOffsetResponse.$Shape} CommittedOffsetResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.CommittedOffsetResponse & ledgerline.client.v1.CommittedOffsetResponse.$Shape;
            }

            namespace CommittedOffsetResponse {

                /** Properties of a CommittedOffsetResponse. */
                interface $Properties {

                    /** CommittedOffsetResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** CommittedOffsetResponse offset */
                    offset?: (number|null);

                    /** CommittedOffsetResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** CommittedOffsetResponse time */
                    time?: (number|null);

                    /** CommittedOffsetResponse answer */
                    answer?: ("offset"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a CommittedOffsetResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  offset?: number|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  time?: number|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; offset?: null; refusal?: null }|{ answer?: "offset"; offset: number; refusal?: null }|{ answer?: "refusal"; offset?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );
            }

            /**
             * Properties of a DescribeRequest.
             * @deprecated Use ledgerline.client.v1.DescribeRequest.$Properties instead.
             */
            interface IDescribeRequest extends ledgerline.client.v1.DescribeRequest.$Properties {
            }

            /** Represents a DescribeRequest. */
            class DescribeRequest {

                /**
                 * Constructs a new DescribeRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.DescribeRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** DescribeRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** DescribeRequest leaderOf. */
                leaderOf: number;

                /** DescribeRequest except. */
                except: string;

                /**
                 * Creates a new DescribeRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns DescribeRequest instance
                 */
                static create(properties: ledgerline.client.v1.DescribeRequest.$Shape): ledgerline.client.v1.DescribeRequest & ledgerline.client.v1.DescribeRequest.$Shape;
                static create(properties?: ledgerline.client.v1.DescribeRequest.$Properties): ledgerline.client.v1.DescribeRequest;

                /**
                 * Encodes the specified DescribeRequest message. Does not implicitly {@link ledgerline.client.v1.DescribeRequest.verify|verify} messages.
                 * @param message DescribeRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.DescribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DescribeRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.DescribeRequest & ledgerline.client.v1.DescribeRequest.$Shape} DescribeRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.DescribeRequest & ledgerline.client.v1.DescribeRequest.$Shape;
            }

            namespace DescribeRequest {

                /** Properties of a DescribeRequest. */
                interface $Properties {

                    /** DescribeRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** DescribeRequest leaderOf */
                    leaderOf?: number;

                    /** DescribeRequest except */
                    except?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a DescribeRequest. */
                type $Shape = ledgerline.client.v1.DescribeRequest.$Properties;
            }

            /**
             * Properties of a Member.
             * @deprecated Use ledgerline.client.v1.Member.$Properties instead.
             */
            interface IMember extends ledgerline.client.v1.Member.$Properties {
            }

            /** Represents a Member. */
            class Member {

                /**
                 * Constructs a new Member.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Member.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Member id. */
                id: string;

                /** Member clientAddress. */
                clientAddress: string;

                /** Member incarnation. */
                incarnation: string;

                /** Member peerAddress. */
                peerAddress: string;

                /**
                 * Creates a new Member instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Member instance
                 */
                static create(properties: ledgerline.client.v1.Member.$Shape): ledgerline.client.v1.Member & ledgerline.client.v1.Member.$Shape;
                static create(properties?: ledgerline.client.v1.Member.$Properties): ledgerline.client.v1.Member;

                /**
                 * Encodes the specified Member message. Does not implicitly {@link ledgerline.client.v1.Member.verify|verify} messages.
                 * @param message Member message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Member.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Member message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Member & ledgerline.client.v1.Member.$Shape} Member
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Member & ledgerline.client.v1.Member.$Shape;
            }

            namespace Member {

                /** Properties of a Member. */
                interface $Properties {

                    /** Member id */
                    id?: string;

                    /** Member clientAddress */
                    clientAddress?: string;

                    /** Member incarnation */
                    incarnation?: string;

                    /** Member peerAddress */
                    peerAddress?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Member. */
                type $Shape = ledgerline.client.v1.Member.$Properties;
            }

            /**
             * Properties of an IntendedSet.
             * @deprecated Use ledgerline.client.v1.IntendedSet.$Properties instead.
             */
            interface IIntendedSet extends ledgerline.client.v1.IntendedSet.$Properties {
            }

            /** Represents an IntendedSet. */
            class IntendedSet {

                /**
                 * Constructs a new IntendedSet.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.IntendedSet.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** IntendedSet voters. */
                voters: string[];

                /** IntendedSet learners. */
                learners: string[];

                /**
                 * Creates a new IntendedSet instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns IntendedSet instance
                 */
                static create(properties: ledgerline.client.v1.IntendedSet.$Shape): ledgerline.client.v1.IntendedSet & ledgerline.client.v1.IntendedSet.$Shape;
                static create(properties?: ledgerline.client.v1.IntendedSet.$Properties): ledgerline.client.v1.IntendedSet;

                /**
                 * Encodes the specified IntendedSet message. Does not implicitly {@link ledgerline.client.v1.IntendedSet.verify|verify} messages.
                 * @param message IntendedSet message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.IntendedSet.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an IntendedSet message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.IntendedSet & ledgerline.client.v1.IntendedSet.$Shape} IntendedSet
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.IntendedSet & ledgerline.client.v1.IntendedSet.$Shape;
            }

            namespace IntendedSet {

                /** Properties of an IntendedSet. */
                interface $Properties {

                    /** IntendedSet voters */
                    voters?: string[];

                    /** IntendedSet learners */
                    learners?: string[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an IntendedSet. */
                type $Shape = ledgerline.client.v1.IntendedSet.$Properties;
            }

            /**
             * Properties of a Membership.
             * @deprecated Use ledgerline.client.v1.Membership.$Properties instead.
             */
            interface IMembership extends ledgerline.client.v1.Membership.$Properties {
            }

            /** Represents a Membership. */
            class Membership {

                /**
                 * Constructs a new Membership.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Membership.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Membership voters. */
                voters: string[];

                /** Membership outgoing. */
                outgoing: string[];

                /** Membership learners. */
                learners: string[];

                /** Membership members. */
                members: ledgerline.client.v1.Member[];

                /** Membership index. */
                index: number;

                /** Membership isCommitted. */
                isCommitted: boolean;

                /**
                 * Creates a new Membership instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Membership instance
                 */
                static create(properties: ledgerline.client.v1.Membership.$Shape): ledgerline.client.v1.Membership & ledgerline.client.v1.Membership.$Shape;
                static create(properties?: ledgerline.client.v1.Membership.$Properties): ledgerline.client.v1.Membership;

                /**
                 * Encodes the specified Membership message. Does not implicitly {@link ledgerline.client.v1.Membership.verify|verify} messages.
                 * @param message Membership message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Membership.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Membership message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Membership & ledgerline.client.v1.Membership.$Shape} Membership
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Membership & ledgerline.client.v1.Membership.$Shape;
            }

            namespace Membership {

                /** Properties of a Membership. */
                interface $Properties {

                    /** Membership voters */
                    voters?: string[];

                    /** Membership outgoing */
                    outgoing?: string[];

                    /** Membership learners */
                    learners?: string[];

                    /** Membership members */
                    members?: ledgerline.client.v1.Member.$Properties[];

                    /** Membership index */
                    index?: number;

                    /** Membership isCommitted */
                    isCommitted?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Membership. */
                type $Shape = ledgerline.client.v1.Membership.$Properties;
            }

            /**
             * Properties of a Follower.
             * @deprecated Use ledgerline.client.v1.Follower.$Properties instead.
             */
            interface IFollower extends ledgerline.client.v1.Follower.$Properties {
            }

            /** Represents a Follower. */
            class Follower {

                /**
                 * Constructs a new Follower.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Follower.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Follower id. */
                id: string;

                /** Follower matchIndex. */
                matchIndex: number;

                /** Follower isActive. */
                isActive: boolean;

                /**
                 * Creates a new Follower instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Follower instance
                 */
                static create(properties: ledgerline.client.v1.Follower.$Shape): ledgerline.client.v1.Follower & ledgerline.client.v1.Follower.$Shape;
                static create(properties?: ledgerline.client.v1.Follower.$Properties): ledgerline.client.v1.Follower;

                /**
                 * Encodes the specified Follower message. Does not implicitly {@link ledgerline.client.v1.Follower.verify|verify} messages.
                 * @param message Follower message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Follower.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Follower message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Follower & ledgerline.client.v1.Follower.$Shape} Follower
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Follower & ledgerline.client.v1.Follower.$Shape;
            }

            namespace Follower {

                /** Properties of a Follower. */
                interface $Properties {

                    /** Follower id */
                    id?: string;

                    /** Follower matchIndex */
                    matchIndex?: number;

                    /** Follower isActive */
                    isActive?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Follower. */
                type $Shape = ledgerline.client.v1.Follower.$Properties;
            }

            /**
             * Properties of a Limits.
             * @deprecated Use ledgerline.client.v1.Limits.$Properties instead.
             */
            interface ILimits extends ledgerline.client.v1.Limits.$Properties {
            }

            /** Represents a Limits. */
            class Limits {

                /**
                 * Constructs a new Limits.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Limits.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Limits transactionBytesMax. */
                transactionBytesMax: number;

                /** Limits locksMax. */
                locksMax: number;

                /** Limits lockRows. */
                lockRows: number;

                /** Limits recentKeys. */
                recentKeys: number;

                /**
                 * Creates a new Limits instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Limits instance
                 */
                static create(properties: ledgerline.client.v1.Limits.$Shape): ledgerline.client.v1.Limits & ledgerline.client.v1.Limits.$Shape;
                static create(properties?: ledgerline.client.v1.Limits.$Properties): ledgerline.client.v1.Limits;

                /**
                 * Encodes the specified Limits message. Does not implicitly {@link ledgerline.client.v1.Limits.verify|verify} messages.
                 * @param message Limits message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Limits.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Limits message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Limits & ledgerline.client.v1.Limits.$Shape} Limits
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Limits & ledgerline.client.v1.Limits.$Shape;
            }

            namespace Limits {

                /** Properties of a Limits. */
                interface $Properties {

                    /** Limits transactionBytesMax */
                    transactionBytesMax?: number;

                    /** Limits locksMax */
                    locksMax?: number;

                    /** Limits lockRows */
                    lockRows?: number;

                    /** Limits recentKeys */
                    recentKeys?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Limits. */
                type $Shape = ledgerline.client.v1.Limits.$Properties;
            }

            /** Role enum. */
            enum Role {

                /** ROLE_UNSPECIFIED value */
                ROLE_UNSPECIFIED = 0,

                /** ROLE_FOLLOWER value */
                ROLE_FOLLOWER = 1,

                /** ROLE_PRE_CANDIDATE value */
                ROLE_PRE_CANDIDATE = 2,

                /** ROLE_CANDIDATE value */
                ROLE_CANDIDATE = 3,

                /** ROLE_LEADER value */
                ROLE_LEADER = 4
            }

            /**
             * Properties of a PartitionDescription.
             * @deprecated Use ledgerline.client.v1.PartitionDescription.$Properties instead.
             */
            interface IPartitionDescription extends ledgerline.client.v1.PartitionDescription.$Properties {
            }

            /** Represents a PartitionDescription. */
            class PartitionDescription {

                /**
                 * Constructs a new PartitionDescription.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.PartitionDescription.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** PartitionDescription partition. */
                partition: number;

                /** PartitionDescription role. */
                role: ledgerline.client.v1.Role;

                /** PartitionDescription term. */
                term: number;

                /** PartitionDescription leader. */
                leader: string;

                /** PartitionDescription lastIndex. */
                lastIndex: number;

                /** PartitionDescription commitIndex. */
                commitIndex: number;

                /** PartitionDescription appliedIndex. */
                appliedIndex: number;

                /** PartitionDescription appliedOffset. */
                appliedOffset: number;

                /** PartitionDescription firstOffset. */
                firstOffset: number;

                /** PartitionDescription storage. */
                storage: ledgerline.client.v1.Storage;

                /** PartitionDescription membership. */
                membership: ledgerline.client.v1.Membership;

                /** PartitionDescription followers. */
                followers: ledgerline.client.v1.Follower[];

                /**
                 * Creates a new PartitionDescription instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns PartitionDescription instance
                 */
                static create(properties: ledgerline.client.v1.PartitionDescription.$Shape): ledgerline.client.v1.PartitionDescription & ledgerline.client.v1.PartitionDescription.$Shape;
                static create(properties?: ledgerline.client.v1.PartitionDescription.$Properties): ledgerline.client.v1.PartitionDescription;

                /**
                 * Encodes the specified PartitionDescription message. Does not implicitly {@link ledgerline.client.v1.PartitionDescription.verify|verify} messages.
                 * @param message PartitionDescription message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.PartitionDescription.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a PartitionDescription message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.PartitionDescription & ledgerline.client.v1.PartitionDescription.$Shape} PartitionDescription
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.PartitionDescription & ledgerline.client.v1.PartitionDescription.$Shape;
            }

            namespace PartitionDescription {

                /** Properties of a PartitionDescription. */
                interface $Properties {

                    /** PartitionDescription partition */
                    partition?: number;

                    /** PartitionDescription role */
                    role?: ledgerline.client.v1.Role;

                    /** PartitionDescription term */
                    term?: number;

                    /** PartitionDescription leader */
                    leader?: string;

                    /** PartitionDescription lastIndex */
                    lastIndex?: number;

                    /** PartitionDescription commitIndex */
                    commitIndex?: number;

                    /** PartitionDescription appliedIndex */
                    appliedIndex?: number;

                    /** PartitionDescription appliedOffset */
                    appliedOffset?: number;

                    /** PartitionDescription firstOffset */
                    firstOffset?: number;

                    /** PartitionDescription storage */
                    storage?: ledgerline.client.v1.Storage.$Properties;

                    /** PartitionDescription membership */
                    membership?: ledgerline.client.v1.Membership.$Properties;

                    /** PartitionDescription followers */
                    followers?: ledgerline.client.v1.Follower.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a PartitionDescription. */
                type $Shape = ledgerline.client.v1.PartitionDescription.$Properties;
            }

            /**
             * Properties of a LogPosition.
             * @deprecated Use ledgerline.client.v1.LogPosition.$Properties instead.
             */
            interface ILogPosition extends ledgerline.client.v1.LogPosition.$Properties {
            }

            /** Represents a LogPosition. */
            class LogPosition {

                /**
                 * Constructs a new LogPosition.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.LogPosition.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LogPosition index. */
                index: number;

                /** LogPosition term. */
                term: number;

                /**
                 * Creates a new LogPosition instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LogPosition instance
                 */
                static create(properties: ledgerline.client.v1.LogPosition.$Shape): ledgerline.client.v1.LogPosition & ledgerline.client.v1.LogPosition.$Shape;
                static create(properties?: ledgerline.client.v1.LogPosition.$Properties): ledgerline.client.v1.LogPosition;

                /**
                 * Encodes the specified LogPosition message. Does not implicitly {@link ledgerline.client.v1.LogPosition.verify|verify} messages.
                 * @param message LogPosition message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.LogPosition.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LogPosition message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.LogPosition & ledgerline.client.v1.LogPosition.$Shape} LogPosition
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LogPosition & ledgerline.client.v1.LogPosition.$Shape;
            }

            namespace LogPosition {

                /** Properties of a LogPosition. */
                interface $Properties {

                    /** LogPosition index */
                    index?: number;

                    /** LogPosition term */
                    term?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LogPosition. */
                type $Shape = ledgerline.client.v1.LogPosition.$Properties;
            }

            /**
             * Properties of a Storage.
             * @deprecated Use ledgerline.client.v1.Storage.$Properties instead.
             */
            interface IStorage extends ledgerline.client.v1.Storage.$Properties {
            }

            /** Represents a Storage. */
            class Storage {

                /**
                 * Constructs a new Storage.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Storage.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Storage firstIndex. */
                firstIndex: number;

                /** Storage logBytes. */
                logBytes: number;

                /** Storage stateIndex. */
                stateIndex: number;

                /** Storage snapshotIndex. */
                snapshotIndex: number;

                /** Storage damage. */
                damage: ledgerline.client.v1.DamagedRange[];

                /** Storage damagedRanges. */
                damagedRanges: number;

                /** Storage repairedRanges. */
                repairedRanges: number;

                /** Storage claim. */
                claim: ledgerline.client.v1.LogPosition;

                /** Storage scrubbedAt. */
                scrubbedAt: number;

                /** Storage scrubbedIndex. */
                scrubbedIndex: number;

                /** Storage diverged. */
                diverged: string[];

                /** Storage freeBytes. */
                freeBytes: number;

                /** Storage isFull. */
                isFull: boolean;

                /** Storage archive. */
                archive: ledgerline.client.v1.ArchiveProgress;

                /**
                 * Creates a new Storage instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Storage instance
                 */
                static create(properties: ledgerline.client.v1.Storage.$Shape): ledgerline.client.v1.Storage & ledgerline.client.v1.Storage.$Shape;
                static create(properties?: ledgerline.client.v1.Storage.$Properties): ledgerline.client.v1.Storage;

                /**
                 * Encodes the specified Storage message. Does not implicitly {@link ledgerline.client.v1.Storage.verify|verify} messages.
                 * @param message Storage message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Storage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Storage message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Storage & ledgerline.client.v1.Storage.$Shape} Storage
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Storage & ledgerline.client.v1.Storage.$Shape;
            }

            namespace Storage {

                /** Properties of a Storage. */
                interface $Properties {

                    /** Storage firstIndex */
                    firstIndex?: number;

                    /** Storage logBytes */
                    logBytes?: number;

                    /** Storage stateIndex */
                    stateIndex?: number;

                    /** Storage snapshotIndex */
                    snapshotIndex?: number;

                    /** Storage damage */
                    damage?: ledgerline.client.v1.DamagedRange.$Properties[];

                    /** Storage damagedRanges */
                    damagedRanges?: number;

                    /** Storage repairedRanges */
                    repairedRanges?: number;

                    /** Storage claim */
                    claim?: ledgerline.client.v1.LogPosition.$Properties;

                    /** Storage scrubbedAt */
                    scrubbedAt?: number;

                    /** Storage scrubbedIndex */
                    scrubbedIndex?: number;

                    /** Storage diverged */
                    diverged?: string[];

                    /** Storage freeBytes */
                    freeBytes?: number;

                    /** Storage isFull */
                    isFull?: boolean;

                    /** Storage archive */
                    archive?: ledgerline.client.v1.ArchiveProgress.$Properties;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Storage. */
                type $Shape = ledgerline.client.v1.Storage.$Properties;
            }

            /**
             * Properties of an ArchiveProgress.
             * @deprecated Use ledgerline.client.v1.ArchiveProgress.$Properties instead.
             */
            interface IArchiveProgress extends ledgerline.client.v1.ArchiveProgress.$Properties {
            }

            /** Represents an ArchiveProgress. */
            class ArchiveProgress {

                /**
                 * Constructs a new ArchiveProgress.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ArchiveProgress.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ArchiveProgress url. */
                url: string;

                /** ArchiveProgress offset. */
                offset: (number|null);

                /** ArchiveProgress lagMs. */
                lagMs: number;

                /** ArchiveProgress snapshotOffset. */
                snapshotOffset: (number|null);

                /** ArchiveProgress failure. */
                failure: ledgerline.client.v1.ArchiveFailure;

                /** ArchiveProgress failures. */
                failures: number;

                /** ArchiveProgress uploadedBytes. */
                uploadedBytes: number;

                /** ArchiveProgress restorableOffset. */
                restorableOffset: (number|null);

                /**
                 * Creates a new ArchiveProgress instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ArchiveProgress instance
                 */
                static create(properties: ledgerline.client.v1.ArchiveProgress.$Shape): ledgerline.client.v1.ArchiveProgress & ledgerline.client.v1.ArchiveProgress.$Shape;
                static create(properties?: ledgerline.client.v1.ArchiveProgress.$Properties): ledgerline.client.v1.ArchiveProgress;

                /**
                 * Encodes the specified ArchiveProgress message. Does not implicitly {@link ledgerline.client.v1.ArchiveProgress.verify|verify} messages.
                 * @param message ArchiveProgress message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ArchiveProgress.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ArchiveProgress message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ArchiveProgress & ledgerline.client.v1.ArchiveProgress.$Shape} ArchiveProgress
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ArchiveProgress & ledgerline.client.v1.ArchiveProgress.$Shape;
            }

            namespace ArchiveProgress {

                /** Properties of an ArchiveProgress. */
                interface $Properties {

                    /** ArchiveProgress url */
                    url?: string;

                    /** ArchiveProgress offset */
                    offset?: (number|null);

                    /** ArchiveProgress lagMs */
                    lagMs?: number;

                    /** ArchiveProgress snapshotOffset */
                    snapshotOffset?: (number|null);

                    /** ArchiveProgress failure */
                    failure?: ledgerline.client.v1.ArchiveFailure.$Properties;

                    /** ArchiveProgress failures */
                    failures?: number;

                    /** ArchiveProgress uploadedBytes */
                    uploadedBytes?: number;

                    /** ArchiveProgress restorableOffset */
                    restorableOffset?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ArchiveProgress. */
                type $Shape = ledgerline.client.v1.ArchiveProgress.$Properties;
            }

            /**
             * Properties of an ArchiveFailure.
             * @deprecated Use ledgerline.client.v1.ArchiveFailure.$Properties instead.
             */
            interface IArchiveFailure extends ledgerline.client.v1.ArchiveFailure.$Properties {
            }

            /** Represents an ArchiveFailure. */
            class ArchiveFailure {

                /**
                 * Constructs a new ArchiveFailure.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ArchiveFailure.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ArchiveFailure code. */
                code: string;

                /** ArchiveFailure message. */
                message: string;

                /**
                 * Creates a new ArchiveFailure instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ArchiveFailure instance
                 */
                static create(properties: ledgerline.client.v1.ArchiveFailure.$Shape): ledgerline.client.v1.ArchiveFailure & ledgerline.client.v1.ArchiveFailure.$Shape;
                static create(properties?: ledgerline.client.v1.ArchiveFailure.$Properties): ledgerline.client.v1.ArchiveFailure;

                /**
                 * Encodes the specified ArchiveFailure message. Does not implicitly {@link ledgerline.client.v1.ArchiveFailure.verify|verify} messages.
                 * @param message ArchiveFailure message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ArchiveFailure.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ArchiveFailure message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ArchiveFailure & ledgerline.client.v1.ArchiveFailure.$Shape} ArchiveFailure
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ArchiveFailure & ledgerline.client.v1.ArchiveFailure.$Shape;
            }

            namespace ArchiveFailure {

                /** Properties of an ArchiveFailure. */
                interface $Properties {

                    /** ArchiveFailure code */
                    code?: string;

                    /** ArchiveFailure message */
                    message?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ArchiveFailure. */
                type $Shape = ledgerline.client.v1.ArchiveFailure.$Properties;
            }

            /**
             * Properties of a DamagedRange.
             * @deprecated Use ledgerline.client.v1.DamagedRange.$Properties instead.
             */
            interface IDamagedRange extends ledgerline.client.v1.DamagedRange.$Properties {
            }

            /** Represents a DamagedRange. */
            class DamagedRange {

                /**
                 * Constructs a new DamagedRange.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.DamagedRange.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** DamagedRange from. */
                from: number;

                /** DamagedRange to. */
                to: number;

                /** DamagedRange file. */
                file: string;

                /** DamagedRange position. */
                position: number;

                /** DamagedRange why. */
                why: string;

                /** DamagedRange lost. */
                lost: ledgerline.client.v1.LostTransactions;

                /**
                 * Creates a new DamagedRange instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns DamagedRange instance
                 */
                static create(properties: ledgerline.client.v1.DamagedRange.$Shape): ledgerline.client.v1.DamagedRange & ledgerline.client.v1.DamagedRange.$Shape;
                static create(properties?: ledgerline.client.v1.DamagedRange.$Properties): ledgerline.client.v1.DamagedRange;

                /**
                 * Encodes the specified DamagedRange message. Does not implicitly {@link ledgerline.client.v1.DamagedRange.verify|verify} messages.
                 * @param message DamagedRange message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.DamagedRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DamagedRange message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.DamagedRange & ledgerline.client.v1.DamagedRange.$Shape} DamagedRange
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.DamagedRange & ledgerline.client.v1.DamagedRange.$Shape;
            }

            namespace DamagedRange {

                /** Properties of a DamagedRange. */
                interface $Properties {

                    /** DamagedRange from */
                    from?: number;

                    /** DamagedRange to */
                    to?: number;

                    /** DamagedRange file */
                    file?: string;

                    /** DamagedRange position */
                    position?: number;

                    /** DamagedRange why */
                    why?: string;

                    /** DamagedRange lost */
                    lost?: ledgerline.client.v1.LostTransactions.$Properties;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a DamagedRange. */
                type $Shape = ledgerline.client.v1.DamagedRange.$Properties;
            }

            /**
             * Properties of a LostTransactions.
             * @deprecated Use ledgerline.client.v1.LostTransactions.$Properties instead.
             */
            interface ILostTransactions extends ledgerline.client.v1.LostTransactions.$Properties {
            }

            /** Represents a LostTransactions. */
            class LostTransactions {

                /**
                 * Constructs a new LostTransactions.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.LostTransactions.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LostTransactions firstOffset. */
                firstOffset: number;

                /** LostTransactions nextOffset. */
                nextOffset: number;

                /**
                 * Creates a new LostTransactions instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LostTransactions instance
                 */
                static create(properties: ledgerline.client.v1.LostTransactions.$Shape): ledgerline.client.v1.LostTransactions & ledgerline.client.v1.LostTransactions.$Shape;
                static create(properties?: ledgerline.client.v1.LostTransactions.$Properties): ledgerline.client.v1.LostTransactions;

                /**
                 * Encodes the specified LostTransactions message. Does not implicitly {@link ledgerline.client.v1.LostTransactions.verify|verify} messages.
                 * @param message LostTransactions message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.LostTransactions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LostTransactions message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.LostTransactions & ledgerline.client.v1.LostTransactions.$Shape} LostTransactions
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LostTransactions & ledgerline.client.v1.LostTransactions.$Shape;
            }

            namespace LostTransactions {

                /** Properties of a LostTransactions. */
                interface $Properties {

                    /** LostTransactions firstOffset */
                    firstOffset?: number;

                    /** LostTransactions nextOffset */
                    nextOffset?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a LostTransactions. */
                type $Shape = ledgerline.client.v1.LostTransactions.$Properties;
            }

            /**
             * Properties of a DescribeResponse.
             * @deprecated Use ledgerline.client.v1.DescribeResponse.$Properties instead.
             */
            interface IDescribeResponse extends ledgerline.client.v1.DescribeResponse.$Properties {
            }

            /** Represents a DescribeResponse. */
            class DescribeResponse {

                /**
                 * Constructs a new DescribeResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.DescribeResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** DescribeResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** DescribeResponse protocolMin. */
                protocolMin: number;

                /** DescribeResponse protocolMax. */
                protocolMax: number;

                /** DescribeResponse members. */
                members: ledgerline.client.v1.Member[];

                /** DescribeResponse limits. */
                limits: ledgerline.client.v1.Limits;

                /** DescribeResponse partitions. */
                partitions: ledgerline.client.v1.PartitionDescription[];

                /** DescribeResponse acknowledge. */
                acknowledge: ledgerline.client.v1.Acknowledge;

                /** DescribeResponse intended. */
                intended: ledgerline.client.v1.IntendedSet;

                /** DescribeResponse clockDifferences. */
                clockDifferences: ledgerline.client.v1.ClockDifference[];

                /** DescribeResponse timesAhead. */
                timesAhead: ledgerline.client.v1.TimeAhead[];

                /** DescribeResponse protection. */
                protection: ledgerline.client.v1.Protection;

                /** DescribeResponse expiringClients. */
                expiringClients: ledgerline.client.v1.ExpiringClient[];

                /** DescribeResponse clusterFormat. */
                clusterFormat: number;

                /** DescribeResponse clusterFormatMax. */
                clusterFormatMax: number;

                /** DescribeResponse dropsAccountHistory. */
                dropsAccountHistory: boolean;

                /**
                 * Creates a new DescribeResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns DescribeResponse instance
                 */
                static create(properties: ledgerline.client.v1.DescribeResponse.$Shape): ledgerline.client.v1.DescribeResponse & ledgerline.client.v1.DescribeResponse.$Shape;
                static create(properties?: ledgerline.client.v1.DescribeResponse.$Properties): ledgerline.client.v1.DescribeResponse;

                /**
                 * Encodes the specified DescribeResponse message. Does not implicitly {@link ledgerline.client.v1.DescribeResponse.verify|verify} messages.
                 * @param message DescribeResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.DescribeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DescribeResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.DescribeResponse & ledgerline.client.v1.DescribeResponse.$Shape} DescribeResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.DescribeResponse & ledgerline.client.v1.DescribeResponse.$Shape;
            }

            namespace DescribeResponse {

                /** Properties of a DescribeResponse. */
                interface $Properties {

                    /** DescribeResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** DescribeResponse protocolMin */
                    protocolMin?: number;

                    /** DescribeResponse protocolMax */
                    protocolMax?: number;

                    /** DescribeResponse members */
                    members?: ledgerline.client.v1.Member.$Properties[];

                    /** DescribeResponse limits */
                    limits?: ledgerline.client.v1.Limits.$Properties;

                    /** DescribeResponse partitions */
                    partitions?: ledgerline.client.v1.PartitionDescription.$Properties[];

                    /** DescribeResponse acknowledge */
                    acknowledge?: ledgerline.client.v1.Acknowledge;

                    /** DescribeResponse intended */
                    intended?: ledgerline.client.v1.IntendedSet.$Properties;

                    /** DescribeResponse clockDifferences */
                    clockDifferences?: ledgerline.client.v1.ClockDifference.$Properties[];

                    /** DescribeResponse timesAhead */
                    timesAhead?: ledgerline.client.v1.TimeAhead.$Properties[];

                    /** DescribeResponse protection */
                    protection?: ledgerline.client.v1.Protection;

                    /** DescribeResponse expiringClients */
                    expiringClients?: ledgerline.client.v1.ExpiringClient.$Properties[];

                    /** DescribeResponse clusterFormat */
                    clusterFormat?: number;

                    /** DescribeResponse clusterFormatMax */
                    clusterFormatMax?: number;

                    /** DescribeResponse dropsAccountHistory */
                    dropsAccountHistory?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a DescribeResponse. */
                type $Shape = ledgerline.client.v1.DescribeResponse.$Properties;
            }

            /**
             * Properties of an ActivityRequest.
             * @deprecated Use ledgerline.client.v1.ActivityRequest.$Properties instead.
             */
            interface IActivityRequest extends ledgerline.client.v1.ActivityRequest.$Properties {
            }

            /** Represents an ActivityRequest. */
            class ActivityRequest {

                /**
                 * Constructs a new ActivityRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ActivityRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ActivityRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ActivityRequest since. */
                since: number;

                /**
                 * Creates a new ActivityRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ActivityRequest instance
                 */
                static create(properties: ledgerline.client.v1.ActivityRequest.$Shape): ledgerline.client.v1.ActivityRequest & ledgerline.client.v1.ActivityRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ActivityRequest.$Properties): ledgerline.client.v1.ActivityRequest;

                /**
                 * Encodes the specified ActivityRequest message. Does not implicitly {@link ledgerline.client.v1.ActivityRequest.verify|verify} messages.
                 * @param message ActivityRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ActivityRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ActivityRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ActivityRequest & ledgerline.client.v1.ActivityRequest.$Shape} ActivityRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ActivityRequest & ledgerline.client.v1.ActivityRequest.$Shape;
            }

            namespace ActivityRequest {

                /** Properties of an ActivityRequest. */
                interface $Properties {

                    /** ActivityRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ActivityRequest since */
                    since?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ActivityRequest. */
                type $Shape = ledgerline.client.v1.ActivityRequest.$Properties;
            }

            /**
             * Properties of an ActivityResponse.
             * @deprecated Use ledgerline.client.v1.ActivityResponse.$Properties instead.
             */
            interface IActivityResponse extends ledgerline.client.v1.ActivityResponse.$Properties {
            }

            /** Represents an ActivityResponse. */
            class ActivityResponse {

                /**
                 * Constructs a new ActivityResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ActivityResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ActivityResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ActivityResponse now. */
                now: number;

                /** ActivityResponse startedAt. */
                startedAt: number;

                /** ActivityResponse roleChanges. */
                roleChanges: ledgerline.client.v1.ActivityResponse.RoleChange[];

                /** ActivityResponse intervals. */
                intervals: ledgerline.client.v1.ActivityResponse.Interval[];

                /** ActivityResponse clients. */
                clients: ledgerline.client.v1.ActivityResponse.Client[];

                /**
                 * Creates a new ActivityResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ActivityResponse instance
                 */
                static create(properties: ledgerline.client.v1.ActivityResponse.$Shape): ledgerline.client.v1.ActivityResponse & ledgerline.client.v1.ActivityResponse.$Shape;
                static create(properties?: ledgerline.client.v1.ActivityResponse.$Properties): ledgerline.client.v1.ActivityResponse;

                /**
                 * Encodes the specified ActivityResponse message. Does not implicitly {@link ledgerline.client.v1.ActivityResponse.verify|verify} messages.
                 * @param message ActivityResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ActivityResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ActivityResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ActivityResponse & ledgerline.client.v1.ActivityResponse.$Shape} ActivityResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ActivityResponse & ledgerline.client.v1.ActivityResponse.$Shape;
            }

            namespace ActivityResponse {

                /** Properties of an ActivityResponse. */
                interface $Properties {

                    /** ActivityResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ActivityResponse now */
                    now?: number;

                    /** ActivityResponse startedAt */
                    startedAt?: number;

                    /** ActivityResponse roleChanges */
                    roleChanges?: ledgerline.client.v1.ActivityResponse.RoleChange.$Properties[];

                    /** ActivityResponse intervals */
                    intervals?: ledgerline.client.v1.ActivityResponse.Interval.$Properties[];

                    /** ActivityResponse clients */
                    clients?: ledgerline.client.v1.ActivityResponse.Client.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ActivityResponse. */
                type $Shape = ledgerline.client.v1.ActivityResponse.$Properties;

                /**
                 * Properties of a RoleChange.
                 * @deprecated Use ledgerline.client.v1.ActivityResponse.RoleChange.$Properties instead.
                 */
                interface IRoleChange extends ledgerline.client.v1.ActivityResponse.RoleChange.$Properties {
                }

                /** Represents a RoleChange. */
                class RoleChange {

                    /**
                     * Constructs a new RoleChange.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ActivityResponse.RoleChange.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** RoleChange at. */
                    at: number;

                    /** RoleChange partition. */
                    partition: number;

                    /** RoleChange role. */
                    role: string;

                    /** RoleChange term. */
                    term: number;

                    /**
                     * Creates a new RoleChange instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns RoleChange instance
                     */
                    static create(properties: ledgerline.client.v1.ActivityResponse.RoleChange.$Shape): ledgerline.client.v1.ActivityResponse.RoleChange & ledgerline.client.v1.ActivityResponse.RoleChange.$Shape;
                    static create(properties?: ledgerline.client.v1.ActivityResponse.RoleChange.$Properties): ledgerline.client.v1.ActivityResponse.RoleChange;

                    /**
                     * Encodes the specified RoleChange message. Does not implicitly {@link ledgerline.client.v1.ActivityResponse.RoleChange.verify|verify} messages.
                     * @param message RoleChange message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ActivityResponse.RoleChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a RoleChange message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ActivityResponse.RoleChange & ledgerline.client.v1.ActivityResponse.RoleChange.$Shape} RoleChange
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ActivityResponse.RoleChange & ledgerline.client.v1.ActivityResponse.RoleChange.$Shape;
                }

                namespace RoleChange {

                    /** Properties of a RoleChange. */
                    interface $Properties {

                        /** RoleChange at */
                        at?: number;

                        /** RoleChange partition */
                        partition?: number;

                        /** RoleChange role */
                        role?: string;

                        /** RoleChange term */
                        term?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a RoleChange. */
                    type $Shape = ledgerline.client.v1.ActivityResponse.RoleChange.$Properties;
                }

                /**
                 * Properties of an Interval.
                 * @deprecated Use ledgerline.client.v1.ActivityResponse.Interval.$Properties instead.
                 */
                interface IInterval extends ledgerline.client.v1.ActivityResponse.Interval.$Properties {
                }

                /** Represents an Interval. */
                class Interval {

                    /**
                     * Constructs a new Interval.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ActivityResponse.Interval.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Interval at. */
                    at: number;

                    /** Interval acknowledged. */
                    acknowledged: number;

                    /** Interval failed. */
                    failed: number;

                    /** Interval p50Micros. */
                    p50Micros: number;

                    /** Interval p99Micros. */
                    p99Micros: number;

                    /**
                     * Creates a new Interval instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Interval instance
                     */
                    static create(properties: ledgerline.client.v1.ActivityResponse.Interval.$Shape): ledgerline.client.v1.ActivityResponse.Interval & ledgerline.client.v1.ActivityResponse.Interval.$Shape;
                    static create(properties?: ledgerline.client.v1.ActivityResponse.Interval.$Properties): ledgerline.client.v1.ActivityResponse.Interval;

                    /**
                     * Encodes the specified Interval message. Does not implicitly {@link ledgerline.client.v1.ActivityResponse.Interval.verify|verify} messages.
                     * @param message Interval message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ActivityResponse.Interval.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an Interval message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ActivityResponse.Interval & ledgerline.client.v1.ActivityResponse.Interval.$Shape} Interval
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ActivityResponse.Interval & ledgerline.client.v1.ActivityResponse.Interval.$Shape;
                }

                namespace Interval {

                    /** Properties of an Interval. */
                    interface $Properties {

                        /** Interval at */
                        at?: number;

                        /** Interval acknowledged */
                        acknowledged?: number;

                        /** Interval failed */
                        failed?: number;

                        /** Interval p50Micros */
                        p50Micros?: number;

                        /** Interval p99Micros */
                        p99Micros?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an Interval. */
                    type $Shape = ledgerline.client.v1.ActivityResponse.Interval.$Properties;
                }

                /**
                 * Properties of a Client.
                 * @deprecated Use ledgerline.client.v1.ActivityResponse.Client.$Properties instead.
                 */
                interface IClient extends ledgerline.client.v1.ActivityResponse.Client.$Properties {
                }

                /** Represents a Client. */
                class Client {

                    /**
                     * Constructs a new Client.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ActivityResponse.Client.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Client name. */
                    name: string;

                    /** Client remote. */
                    remote: string;

                    /** Client who. */
                    who: string;

                    /** Client role. */
                    role: string;

                    /** Client onBehalfOf. */
                    onBehalfOf: string;

                    /** Client connectedAt. */
                    connectedAt: number;

                    /** Client certificateExpiresAt. */
                    certificateExpiresAt: number;

                    /** Client tails. */
                    tails: ledgerline.client.v1.ActivityResponse.TailLag[];

                    /**
                     * Creates a new Client instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Client instance
                     */
                    static create(properties: ledgerline.client.v1.ActivityResponse.Client.$Shape): ledgerline.client.v1.ActivityResponse.Client & ledgerline.client.v1.ActivityResponse.Client.$Shape;
                    static create(properties?: ledgerline.client.v1.ActivityResponse.Client.$Properties): ledgerline.client.v1.ActivityResponse.Client;

                    /**
                     * Encodes the specified Client message. Does not implicitly {@link ledgerline.client.v1.ActivityResponse.Client.verify|verify} messages.
                     * @param message Client message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ActivityResponse.Client.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Client message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ActivityResponse.Client & ledgerline.client.v1.ActivityResponse.Client.$Shape} Client
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ActivityResponse.Client & ledgerline.client.v1.ActivityResponse.Client.$Shape;
                }

                namespace Client {

                    /** Properties of a Client. */
                    interface $Properties {

                        /** Client name */
                        name?: string;

                        /** Client remote */
                        remote?: string;

                        /** Client who */
                        who?: string;

                        /** Client role */
                        role?: string;

                        /** Client onBehalfOf */
                        onBehalfOf?: string;

                        /** Client connectedAt */
                        connectedAt?: number;

                        /** Client certificateExpiresAt */
                        certificateExpiresAt?: number;

                        /** Client tails */
                        tails?: ledgerline.client.v1.ActivityResponse.TailLag.$Properties[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Client. */
                    type $Shape = ledgerline.client.v1.ActivityResponse.Client.$Properties;
                }

                /**
                 * Properties of a TailLag.
                 * @deprecated Use ledgerline.client.v1.ActivityResponse.TailLag.$Properties instead.
                 */
                interface ITailLag extends ledgerline.client.v1.ActivityResponse.TailLag.$Properties {
                }

                /** Represents a TailLag. */
                class TailLag {

                    /**
                     * Constructs a new TailLag.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ActivityResponse.TailLag.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** TailLag partition. */
                    partition: number;

                    /** TailLag lag. */
                    lag: number;

                    /**
                     * Creates a new TailLag instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns TailLag instance
                     */
                    static create(properties: ledgerline.client.v1.ActivityResponse.TailLag.$Shape): ledgerline.client.v1.ActivityResponse.TailLag & ledgerline.client.v1.ActivityResponse.TailLag.$Shape;
                    static create(properties?: ledgerline.client.v1.ActivityResponse.TailLag.$Properties): ledgerline.client.v1.ActivityResponse.TailLag;

                    /**
                     * Encodes the specified TailLag message. Does not implicitly {@link ledgerline.client.v1.ActivityResponse.TailLag.verify|verify} messages.
                     * @param message TailLag message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ActivityResponse.TailLag.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a TailLag message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ActivityResponse.TailLag & ledgerline.client.v1.ActivityResponse.TailLag.$Shape} TailLag
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ActivityResponse.TailLag & ledgerline.client.v1.ActivityResponse.TailLag.$Shape;
                }

                namespace TailLag {

                    /** Properties of a TailLag. */
                    interface $Properties {

                        /** TailLag partition */
                        partition?: number;

                        /** TailLag lag */
                        lag?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a TailLag. */
                    type $Shape = ledgerline.client.v1.ActivityResponse.TailLag.$Properties;
                }
            }

            /**
             * Properties of an ExpiringClient.
             * @deprecated Use ledgerline.client.v1.ExpiringClient.$Properties instead.
             */
            interface IExpiringClient extends ledgerline.client.v1.ExpiringClient.$Properties {
            }

            /** Represents an ExpiringClient. */
            class ExpiringClient {

                /**
                 * Constructs a new ExpiringClient.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ExpiringClient.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ExpiringClient name. */
                name: string;

                /** ExpiringClient expiresAt. */
                expiresAt: number;

                /**
                 * Creates a new ExpiringClient instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ExpiringClient instance
                 */
                static create(properties: ledgerline.client.v1.ExpiringClient.$Shape): ledgerline.client.v1.ExpiringClient & ledgerline.client.v1.ExpiringClient.$Shape;
                static create(properties?: ledgerline.client.v1.ExpiringClient.$Properties): ledgerline.client.v1.ExpiringClient;

                /**
                 * Encodes the specified ExpiringClient message. Does not implicitly {@link ledgerline.client.v1.ExpiringClient.verify|verify} messages.
                 * @param message ExpiringClient message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ExpiringClient.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExpiringClient message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ExpiringClient & ledgerline.client.v1.ExpiringClient.$Shape} ExpiringClient
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ExpiringClient & ledgerline.client.v1.ExpiringClient.$Shape;
            }

            namespace ExpiringClient {

                /** Properties of an ExpiringClient. */
                interface $Properties {

                    /** ExpiringClient name */
                    name?: string;

                    /** ExpiringClient expiresAt */
                    expiresAt?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ExpiringClient. */
                type $Shape = ledgerline.client.v1.ExpiringClient.$Properties;
            }

            /**
             * Properties of a ClockDifference.
             * @deprecated Use ledgerline.client.v1.ClockDifference.$Properties instead.
             */
            interface IClockDifference extends ledgerline.client.v1.ClockDifference.$Properties {
            }

            /** Represents a ClockDifference. */
            class ClockDifference {

                /**
                 * Constructs a new ClockDifference.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ClockDifference.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ClockDifference node. */
                node: string;

                /** ClockDifference aheadMs. */
                aheadMs: number;

                /** ClockDifference lateMs. */
                lateMs: number;

                /** ClockDifference than. */
                than: string;

                /**
                 * Creates a new ClockDifference instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ClockDifference instance
                 */
                static create(properties: ledgerline.client.v1.ClockDifference.$Shape): ledgerline.client.v1.ClockDifference & ledgerline.client.v1.ClockDifference.$Shape;
                static create(properties?: ledgerline.client.v1.ClockDifference.$Properties): ledgerline.client.v1.ClockDifference;

                /**
                 * Encodes the specified ClockDifference message. Does not implicitly {@link ledgerline.client.v1.ClockDifference.verify|verify} messages.
                 * @param message ClockDifference message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ClockDifference.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ClockDifference message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ClockDifference & ledgerline.client.v1.ClockDifference.$Shape} ClockDifference
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ClockDifference & ledgerline.client.v1.ClockDifference.$Shape;
            }

            namespace ClockDifference {

                /** Properties of a ClockDifference. */
                interface $Properties {

                    /** ClockDifference node */
                    node?: string;

                    /** ClockDifference aheadMs */
                    aheadMs?: number;

                    /** ClockDifference lateMs */
                    lateMs?: number;

                    /** ClockDifference than */
                    than?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ClockDifference. */
                type $Shape = ledgerline.client.v1.ClockDifference.$Properties;
            }

            /**
             * Properties of a TimeAhead.
             * @deprecated Use ledgerline.client.v1.TimeAhead.$Properties instead.
             */
            interface ITimeAhead extends ledgerline.client.v1.TimeAhead.$Properties {
            }

            /** Represents a TimeAhead. */
            class TimeAhead {

                /**
                 * Constructs a new TimeAhead.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TimeAhead.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TimeAhead partition. */
                partition: number;

                /** TimeAhead aheadMs. */
                aheadMs: number;

                /** TimeAhead until. */
                until: number;

                /**
                 * Creates a new TimeAhead instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TimeAhead instance
                 */
                static create(properties: ledgerline.client.v1.TimeAhead.$Shape): ledgerline.client.v1.TimeAhead & ledgerline.client.v1.TimeAhead.$Shape;
                static create(properties?: ledgerline.client.v1.TimeAhead.$Properties): ledgerline.client.v1.TimeAhead;

                /**
                 * Encodes the specified TimeAhead message. Does not implicitly {@link ledgerline.client.v1.TimeAhead.verify|verify} messages.
                 * @param message TimeAhead message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TimeAhead.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TimeAhead message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TimeAhead & ledgerline.client.v1.TimeAhead.$Shape} TimeAhead
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TimeAhead & ledgerline.client.v1.TimeAhead.$Shape;
            }

            namespace TimeAhead {

                /** Properties of a TimeAhead. */
                interface $Properties {

                    /** TimeAhead partition */
                    partition?: number;

                    /** TimeAhead aheadMs */
                    aheadMs?: number;

                    /** TimeAhead until */
                    until?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TimeAhead. */
                type $Shape = ledgerline.client.v1.TimeAhead.$Properties;
            }

            /** Protection enum. */
            enum Protection {

                /** PROTECTION_UNKNOWN value */
                PROTECTION_UNKNOWN = 0,

                /** PROTECTION_PROTECTED value */
                PROTECTION_PROTECTED = 1,

                /** PROTECTION_UNPROTECTED value */
                PROTECTION_UNPROTECTED = 2
            }

            /** Acknowledge enum. */
            enum Acknowledge {

                /** ACKNOWLEDGE_UNSPECIFIED value */
                ACKNOWLEDGE_UNSPECIFIED = 0,

                /** ACKNOWLEDGE_DURABLE value */
                ACKNOWLEDGE_DURABLE = 1,

                /** ACKNOWLEDGE_RECEIVED value */
                ACKNOWLEDGE_RECEIVED = 2
            }

            /**
             * Properties of a DigestAtRequest.
             * @deprecated Use ledgerline.client.v1.DigestAtRequest.$Properties instead.
             */
            interface IDigestAtRequest extends ledgerline.client.v1.DigestAtRequest.$Properties {
            }

            /** Represents a DigestAtRequest. */
            class DigestAtRequest {

                /**
                 * Constructs a new DigestAtRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.DigestAtRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** DigestAtRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** DigestAtRequest partition. */
                partition: number;

                /** DigestAtRequest index. */
                index: number;

                /**
                 * Creates a new DigestAtRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns DigestAtRequest instance
                 */
                static create(properties: ledgerline.client.v1.DigestAtRequest.$Shape): ledgerline.client.v1.DigestAtRequest & ledgerline.client.v1.DigestAtRequest.$Shape;
                static create(properties?: ledgerline.client.v1.DigestAtRequest.$Properties): ledgerline.client.v1.DigestAtRequest;

                /**
                 * Encodes the specified DigestAtRequest message. Does not implicitly {@link ledgerline.client.v1.DigestAtRequest.verify|verify} messages.
                 * @param message DigestAtRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.DigestAtRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DigestAtRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.DigestAtRequest & ledgerline.client.v1.DigestAtRequest.$Shape} DigestAtRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.DigestAtRequest & ledgerline.client.v1.DigestAtRequest.$Shape;
            }

            namespace DigestAtRequest {

                /** Properties of a DigestAtRequest. */
                interface $Properties {

                    /** DigestAtRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** DigestAtRequest partition */
                    partition?: number;

                    /** DigestAtRequest index */
                    index?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a DigestAtRequest. */
                type $Shape = ledgerline.client.v1.DigestAtRequest.$Properties;
            }

            /**
             * Properties of a DigestAtResponse.
             * @deprecated Use ledgerline.client.v1.DigestAtResponse.$Properties instead.
             */
            interface IDigestAtResponse extends ledgerline.client.v1.DigestAtResponse.$Properties {
            }

            /** Represents a DigestAtResponse. */
            class DigestAtResponse {

                /**
                 * Constructs a new DigestAtResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.DigestAtResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** DigestAtResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** DigestAtResponse digest. */
                digest: Uint8Array;

                /**
                 * Creates a new DigestAtResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns DigestAtResponse instance
                 */
                static create(properties: ledgerline.client.v1.DigestAtResponse.$Shape): ledgerline.client.v1.DigestAtResponse & ledgerline.client.v1.DigestAtResponse.$Shape;
                static create(properties?: ledgerline.client.v1.DigestAtResponse.$Properties): ledgerline.client.v1.DigestAtResponse;

                /**
                 * Encodes the specified DigestAtResponse message. Does not implicitly {@link ledgerline.client.v1.DigestAtResponse.verify|verify} messages.
                 * @param message DigestAtResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.DigestAtResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DigestAtResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.DigestAtResponse & ledgerline.client.v1.DigestAtResponse.$Shape} DigestAtResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.DigestAtResponse & ledgerline.client.v1.DigestAtResponse.$Shape;
            }

            namespace DigestAtResponse {

                /** Properties of a DigestAtResponse. */
                interface $Properties {

                    /** DigestAtResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** DigestAtResponse digest */
                    digest?: Uint8Array;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a DigestAtResponse. */
                type $Shape = ledgerline.client.v1.DigestAtResponse.$Properties;
            }

            /**
             * Properties of a ReadStateRequest.
             * @deprecated Use ledgerline.client.v1.ReadStateRequest.$Properties instead.
             */
            interface IReadStateRequest extends ledgerline.client.v1.ReadStateRequest.$Properties {
            }

            /** Represents a ReadStateRequest. */
            class ReadStateRequest {

                /**
                 * Constructs a new ReadStateRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ReadStateRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ReadStateRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ReadStateRequest partition. */
                partition: number;

                /** ReadStateRequest linearizable. */
                linearizable: (ledgerline.client.v1.ReadStateRequest.Linearizable|null);

                /** ReadStateRequest atLeast. */
                atLeast: (number|null);

                /** ReadStateRequest local. */
                local: (ledgerline.client.v1.ReadStateRequest.Local|null);

                /** ReadStateRequest getMany. */
                getMany: (ledgerline.client.v1.ReadStateRequest.GetMany|null);

                /** ReadStateRequest range. */
                range: (ledgerline.client.v1.ReadStateRequest.Range|null);

                /** ReadStateRequest timeoutMs. */
                timeoutMs: number;

                /** ReadStateRequest at. */
                at?: ("linearizable"|"atLeast"|"local");

                /** ReadStateRequest query. */
                query?: ("getMany"|"range");

                /**
                 * Creates a new ReadStateRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ReadStateRequest instance
                 */
                static create(properties: ledgerline.client.v1.ReadStateRequest.$Shape): ledgerline.client.v1.ReadStateRequest & ledgerline.client.v1.ReadStateRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ReadStateRequest.$Properties): ledgerline.client.v1.ReadStateRequest;

                /**
                 * Encodes the specified ReadStateRequest message. Does not implicitly {@link ledgerline.client.v1.ReadStateRequest.verify|verify} messages.
                 * @param message ReadStateRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ReadStateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReadStateRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ReadStateRequest & ledgerline.client.v1.ReadStateRequest.$Shape} ReadStateRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateRequest & ledgerline.client.v1.ReadStateRequest.$Shape;
            }

            namespace ReadStateRequest {

                /** Properties of a ReadStateRequest. */
                interface $Properties {

                    /** ReadStateRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ReadStateRequest partition */
                    partition?: number;

                    /** ReadStateRequest linearizable */
                    linearizable?: (ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties|null);

                    /** ReadStateRequest atLeast */
                    atLeast?: (number|null);

                    /** ReadStateRequest local */
                    local?: (ledgerline.client.v1.ReadStateRequest.Local.$Properties|null);

                    /** ReadStateRequest getMany */
                    getMany?: (ledgerline.client.v1.ReadStateRequest.GetMany.$Properties|null);

                    /** ReadStateRequest range */
                    range?: (ledgerline.client.v1.ReadStateRequest.Range.$Properties|null);

                    /** ReadStateRequest timeoutMs */
                    timeoutMs?: number;

                    /** ReadStateRequest at */
                    at?: ("linearizable"|"atLeast"|"local");

                    /** ReadStateRequest query */
                    query?: ("getMany"|"range");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ReadStateRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  linearizable?: ledgerline.client.v1.ReadStateRequest.Linearizable.$Shape|null;
                  atLeast?: number|null;
                  local?: ledgerline.client.v1.ReadStateRequest.Local.$Shape|null;
                  getMany?: ledgerline.client.v1.ReadStateRequest.GetMany.$Shape|null;
                  range?: ledgerline.client.v1.ReadStateRequest.Range.$Shape|null;
                  timeoutMs?: number;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ at?: undefined; linearizable?: null; atLeast?: null; local?: null }|{ at?: "linearizable"; linearizable: ledgerline.client.v1.ReadStateRequest.Linearizable.$Shape; atLeast?: null; local?: null }|{ at?: "atLeast"; linearizable?: null; atLeast: number; local?: null }|{ at?: "local"; linearizable?: null; atLeast?: null; local: ledgerline.client.v1.ReadStateRequest.Local.$Shape })
                ) & (
                  ({ query?: undefined; getMany?: null; range?: null }|{ query?: "getMany"; getMany: ledgerline.client.v1.ReadStateRequest.GetMany.$Shape; range?: null }|{ query?: "range"; getMany?: null; range: ledgerline.client.v1.ReadStateRequest.Range.$Shape })
                );

                /**
                 * Properties of a Linearizable.
                 * @deprecated Use ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties instead.
                 */
                interface ILinearizable extends ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties {
                }

                /** Represents a Linearizable. */
                class Linearizable {

                    /**
                     * Constructs a new Linearizable.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /**
                     * Creates a new Linearizable instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Linearizable instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateRequest.Linearizable.$Shape): ledgerline.client.v1.ReadStateRequest.Linearizable & ledgerline.client.v1.ReadStateRequest.Linearizable.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties): ledgerline.client.v1.ReadStateRequest.Linearizable;

                    /**
                     * Encodes the specified Linearizable message. Does not implicitly {@link ledgerline.client.v1.ReadStateRequest.Linearizable.verify|verify} messages.
                     * @param message Linearizable message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Linearizable message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateRequest.Linearizable & ledgerline.client.v1.ReadStateRequest.Linearizable.$Shape} Linearizable
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateRequest.Linearizable & ledgerline.client.v1.ReadStateRequest.Linearizable.$Shape;
                }

                namespace Linearizable {

                    /** Properties of a Linearizable. */
                    interface $Properties {

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Linearizable. */
                    type $Shape = ledgerline.client.v1.ReadStateRequest.Linearizable.$Properties;
                }

                /**
                 * Properties of a Local.
                 * @deprecated Use ledgerline.client.v1.ReadStateRequest.Local.$Properties instead.
                 */
                interface ILocal extends ledgerline.client.v1.ReadStateRequest.Local.$Properties {
                }

                /** Represents a Local. */
                class Local {

                    /**
                     * Constructs a new Local.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateRequest.Local.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /**
                     * Creates a new Local instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Local instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateRequest.Local.$Shape): ledgerline.client.v1.ReadStateRequest.Local & ledgerline.client.v1.ReadStateRequest.Local.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateRequest.Local.$Properties): ledgerline.client.v1.ReadStateRequest.Local;

                    /**
                     * Encodes the specified Local message. Does not implicitly {@link ledgerline.client.v1.ReadStateRequest.Local.verify|verify} messages.
                     * @param message Local message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateRequest.Local.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Local message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateRequest.Local & ledgerline.client.v1.ReadStateRequest.Local.$Shape} Local
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateRequest.Local & ledgerline.client.v1.ReadStateRequest.Local.$Shape;
                }

                namespace Local {

                    /** Properties of a Local. */
                    interface $Properties {

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Local. */
                    type $Shape = ledgerline.client.v1.ReadStateRequest.Local.$Properties;
                }

                /**
                 * Properties of a GetMany.
                 * @deprecated Use ledgerline.client.v1.ReadStateRequest.GetMany.$Properties instead.
                 */
                interface IGetMany extends ledgerline.client.v1.ReadStateRequest.GetMany.$Properties {
                }

                /** Represents a GetMany. */
                class GetMany {

                    /**
                     * Constructs a new GetMany.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateRequest.GetMany.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** GetMany keys. */
                    keys: Uint8Array[];

                    /**
                     * Creates a new GetMany instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns GetMany instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateRequest.GetMany.$Shape): ledgerline.client.v1.ReadStateRequest.GetMany & ledgerline.client.v1.ReadStateRequest.GetMany.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateRequest.GetMany.$Properties): ledgerline.client.v1.ReadStateRequest.GetMany;

                    /**
                     * Encodes the specified GetMany message. Does not implicitly {@link ledgerline.client.v1.ReadStateRequest.GetMany.verify|verify} messages.
                     * @param message GetMany message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateRequest.GetMany.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a GetMany message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateRequest.GetMany & ledgerline.client.v1.ReadStateRequest.GetMany.$Shape} GetMany
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateRequest.GetMany & ledgerline.client.v1.ReadStateRequest.GetMany.$Shape;
                }

                namespace GetMany {

                    /** Properties of a GetMany. */
                    interface $Properties {

                        /** GetMany keys */
                        keys?: Uint8Array[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a GetMany. */
                    type $Shape = ledgerline.client.v1.ReadStateRequest.GetMany.$Properties;
                }

                /**
                 * Properties of a Range.
                 * @deprecated Use ledgerline.client.v1.ReadStateRequest.Range.$Properties instead.
                 */
                interface IRange extends ledgerline.client.v1.ReadStateRequest.Range.$Properties {
                }

                /** Represents a Range. */
                class Range {

                    /**
                     * Constructs a new Range.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateRequest.Range.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Range from. */
                    from: Uint8Array;

                    /** Range to. */
                    to: (Uint8Array|null);

                    /** Range limit. */
                    limit: number;

                    /**
                     * Creates a new Range instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Range instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateRequest.Range.$Shape): ledgerline.client.v1.ReadStateRequest.Range & ledgerline.client.v1.ReadStateRequest.Range.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateRequest.Range.$Properties): ledgerline.client.v1.ReadStateRequest.Range;

                    /**
                     * Encodes the specified Range message. Does not implicitly {@link ledgerline.client.v1.ReadStateRequest.Range.verify|verify} messages.
                     * @param message Range message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateRequest.Range.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Range message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateRequest.Range & ledgerline.client.v1.ReadStateRequest.Range.$Shape} Range
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateRequest.Range & ledgerline.client.v1.ReadStateRequest.Range.$Shape;
                }

                namespace Range {

                    /** Properties of a Range. */
                    interface $Properties {

                        /** Range from */
                        from?: Uint8Array;

                        /** Range to */
                        to?: (Uint8Array|null);

                        /** Range limit */
                        limit?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Range. */
                    type $Shape = ledgerline.client.v1.ReadStateRequest.Range.$Properties;
                }
            }

            /**
             * Properties of a StatePair.
             * @deprecated Use ledgerline.client.v1.StatePair.$Properties instead.
             */
            interface IStatePair extends ledgerline.client.v1.StatePair.$Properties {
            }

            /** Represents a StatePair. */
            class StatePair {

                /**
                 * Constructs a new StatePair.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.StatePair.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** StatePair key. */
                key: Uint8Array;

                /** StatePair value. */
                value: Uint8Array;

                /**
                 * Creates a new StatePair instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns StatePair instance
                 */
                static create(properties: ledgerline.client.v1.StatePair.$Shape): ledgerline.client.v1.StatePair & ledgerline.client.v1.StatePair.$Shape;
                static create(properties?: ledgerline.client.v1.StatePair.$Properties): ledgerline.client.v1.StatePair;

                /**
                 * Encodes the specified StatePair message. Does not implicitly {@link ledgerline.client.v1.StatePair.verify|verify} messages.
                 * @param message StatePair message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.StatePair.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a StatePair message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.StatePair & ledgerline.client.v1.StatePair.$Shape} StatePair
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.StatePair & ledgerline.client.v1.StatePair.$Shape;
            }

            namespace StatePair {

                /** Properties of a StatePair. */
                interface $Properties {

                    /** StatePair key */
                    key?: Uint8Array;

                    /** StatePair value */
                    value?: Uint8Array;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a StatePair. */
                type $Shape = ledgerline.client.v1.StatePair.$Properties;
            }

            /**
             * Properties of a ReadStateResponse.
             * @deprecated Use ledgerline.client.v1.ReadStateResponse.$Properties instead.
             */
            interface IReadStateResponse extends ledgerline.client.v1.ReadStateResponse.$Properties {
            }

            /** Represents a ReadStateResponse. */
            class ReadStateResponse {

                /**
                 * Constructs a new ReadStateResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ReadStateResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ReadStateResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ReadStateResponse values. */
                values: (ledgerline.client.v1.ReadStateResponse.Values|null);

                /** ReadStateResponse pairs. */
                pairs: (ledgerline.client.v1.ReadStateResponse.Pairs|null);

                /** ReadStateResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** ReadStateResponse answer. */
                answer?: ("values"|"pairs"|"refusal");

                /**
                 * Creates a new ReadStateResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ReadStateResponse instance
                 */
                static create(properties: ledgerline.client.v1.ReadStateResponse.$Shape): ledgerline.client.v1.ReadStateResponse & ledgerline.client.v1.ReadStateResponse.$Shape;
                static create(properties?: ledgerline.client.v1.ReadStateResponse.$Properties): ledgerline.client.v1.ReadStateResponse;

                /**
                 * Encodes the specified ReadStateResponse message. Does not implicitly {@link ledgerline.client.v1.ReadStateResponse.verify|verify} messages.
                 * @param message ReadStateResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ReadStateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReadStateResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ReadStateResponse & ledgerline.client.v1.ReadStateResponse.$Shape} ReadStateResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateResponse & ledgerline.client.v1.ReadStateResponse.$Shape;
            }

            namespace ReadStateResponse {

                /** Properties of a ReadStateResponse. */
                interface $Properties {

                    /** ReadStateResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ReadStateResponse values */
                    values?: (ledgerline.client.v1.ReadStateResponse.Values.$Properties|null);

                    /** ReadStateResponse pairs */
                    pairs?: (ledgerline.client.v1.ReadStateResponse.Pairs.$Properties|null);

                    /** ReadStateResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** ReadStateResponse answer */
                    answer?: ("values"|"pairs"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ReadStateResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  values?: ledgerline.client.v1.ReadStateResponse.Values.$Shape|null;
                  pairs?: ledgerline.client.v1.ReadStateResponse.Pairs.$Shape|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; values?: null; pairs?: null; refusal?: null }|{ answer?: "values"; values: ledgerline.client.v1.ReadStateResponse.Values.$Shape; pairs?: null; refusal?: null }|{ answer?: "pairs"; values?: null; pairs: ledgerline.client.v1.ReadStateResponse.Pairs.$Shape; refusal?: null }|{ answer?: "refusal"; values?: null; pairs?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );

                /**
                 * Properties of a Values.
                 * @deprecated Use ledgerline.client.v1.ReadStateResponse.Values.$Properties instead.
                 */
                interface IValues extends ledgerline.client.v1.ReadStateResponse.Values.$Properties {
                }

                /** Represents a Values. */
                class Values {

                    /**
                     * Constructs a new Values.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateResponse.Values.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Values offset. */
                    offset: number;

                    /** Values values. */
                    values: ledgerline.client.v1.ReadStateResponse.Value[];

                    /** Values supportsPipelining. */
                    supportsPipelining: boolean;

                    /**
                     * Creates a new Values instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Values instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateResponse.Values.$Shape): ledgerline.client.v1.ReadStateResponse.Values & ledgerline.client.v1.ReadStateResponse.Values.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateResponse.Values.$Properties): ledgerline.client.v1.ReadStateResponse.Values;

                    /**
                     * Encodes the specified Values message. Does not implicitly {@link ledgerline.client.v1.ReadStateResponse.Values.verify|verify} messages.
                     * @param message Values message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateResponse.Values.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Values message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateResponse.Values & ledgerline.client.v1.ReadStateResponse.Values.$Shape} Values
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateResponse.Values & ledgerline.client.v1.ReadStateResponse.Values.$Shape;
                }

                namespace Values {

                    /** Properties of a Values. */
                    interface $Properties {

                        /** Values offset */
                        offset?: number;

                        /** Values values */
                        values?: ledgerline.client.v1.ReadStateResponse.Value.$Properties[];

                        /** Values supportsPipelining */
                        supportsPipelining?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Values. */
                    type $Shape = ledgerline.client.v1.ReadStateResponse.Values.$Properties;
                }

                /**
                 * Properties of a Value.
                 * @deprecated Use ledgerline.client.v1.ReadStateResponse.Value.$Properties instead.
                 */
                interface IValue extends ledgerline.client.v1.ReadStateResponse.Value.$Properties {
                }

                /** Represents a Value. */
                class Value {

                    /**
                     * Constructs a new Value.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateResponse.Value.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Value value. */
                    value: (Uint8Array|null);

                    /**
                     * Creates a new Value instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Value instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateResponse.Value.$Shape): ledgerline.client.v1.ReadStateResponse.Value & ledgerline.client.v1.ReadStateResponse.Value.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateResponse.Value.$Properties): ledgerline.client.v1.ReadStateResponse.Value;

                    /**
                     * Encodes the specified Value message. Does not implicitly {@link ledgerline.client.v1.ReadStateResponse.Value.verify|verify} messages.
                     * @param message Value message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateResponse.Value.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Value message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateResponse.Value & ledgerline.client.v1.ReadStateResponse.Value.$Shape} Value
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateResponse.Value & ledgerline.client.v1.ReadStateResponse.Value.$Shape;
                }

                namespace Value {

                    /** Properties of a Value. */
                    interface $Properties {

                        /** Value value */
                        value?: (Uint8Array|null);

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Value. */
                    type $Shape = ledgerline.client.v1.ReadStateResponse.Value.$Properties;
                }

                /**
                 * Properties of a Pairs.
                 * @deprecated Use ledgerline.client.v1.ReadStateResponse.Pairs.$Properties instead.
                 */
                interface IPairs extends ledgerline.client.v1.ReadStateResponse.Pairs.$Properties {
                }

                /** Represents a Pairs. */
                class Pairs {

                    /**
                     * Constructs a new Pairs.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadStateResponse.Pairs.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Pairs offset. */
                    offset: number;

                    /** Pairs pairs. */
                    pairs: ledgerline.client.v1.StatePair[];

                    /** Pairs more. */
                    more: boolean;

                    /**
                     * Creates a new Pairs instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Pairs instance
                     */
                    static create(properties: ledgerline.client.v1.ReadStateResponse.Pairs.$Shape): ledgerline.client.v1.ReadStateResponse.Pairs & ledgerline.client.v1.ReadStateResponse.Pairs.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadStateResponse.Pairs.$Properties): ledgerline.client.v1.ReadStateResponse.Pairs;

                    /**
                     * Encodes the specified Pairs message. Does not implicitly {@link ledgerline.client.v1.ReadStateResponse.Pairs.verify|verify} messages.
                     * @param message Pairs message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadStateResponse.Pairs.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Pairs message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadStateResponse.Pairs & ledgerline.client.v1.ReadStateResponse.Pairs.$Shape} Pairs
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadStateResponse.Pairs & ledgerline.client.v1.ReadStateResponse.Pairs.$Shape;
                }

                namespace Pairs {

                    /** Properties of a Pairs. */
                    interface $Properties {

                        /** Pairs offset */
                        offset?: number;

                        /** Pairs pairs */
                        pairs?: ledgerline.client.v1.StatePair.$Properties[];

                        /** Pairs more */
                        more?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Pairs. */
                    type $Shape = ledgerline.client.v1.ReadStateResponse.Pairs.$Properties;
                }
            }

            /**
             * Properties of an AccountState.
             * @deprecated Use ledgerline.client.v1.AccountState.$Properties instead.
             */
            interface IAccountState extends ledgerline.client.v1.AccountState.$Properties {
            }

            /** Represents an AccountState. */
            class AccountState {

                /**
                 * Constructs a new AccountState.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.AccountState.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** AccountState id. */
                id: string;

                /** AccountState asset. */
                asset: string;

                /** AccountState debits. */
                debits: string;

                /** AccountState credits. */
                credits: string;

                /** AccountState heldDebits. */
                heldDebits: string;

                /** AccountState heldCredits. */
                heldCredits: string;

                /** AccountState min. */
                min: string;

                /** AccountState max. */
                max: string;

                /** AccountState status. */
                status: ledgerline.client.v1.AccountStatus;

                /** AccountState metadata. */
                metadata: string;

                /**
                 * Creates a new AccountState instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns AccountState instance
                 */
                static create(properties: ledgerline.client.v1.AccountState.$Shape): ledgerline.client.v1.AccountState & ledgerline.client.v1.AccountState.$Shape;
                static create(properties?: ledgerline.client.v1.AccountState.$Properties): ledgerline.client.v1.AccountState;

                /**
                 * Encodes the specified AccountState message. Does not implicitly {@link ledgerline.client.v1.AccountState.verify|verify} messages.
                 * @param message AccountState message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.AccountState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AccountState message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.AccountState & ledgerline.client.v1.AccountState.$Shape} AccountState
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.AccountState & ledgerline.client.v1.AccountState.$Shape;
            }

            namespace AccountState {

                /** Properties of an AccountState. */
                interface $Properties {

                    /** AccountState id */
                    id?: string;

                    /** AccountState asset */
                    asset?: string;

                    /** AccountState debits */
                    debits?: string;

                    /** AccountState credits */
                    credits?: string;

                    /** AccountState heldDebits */
                    heldDebits?: string;

                    /** AccountState heldCredits */
                    heldCredits?: string;

                    /** AccountState min */
                    min?: string;

                    /** AccountState max */
                    max?: string;

                    /** AccountState status */
                    status?: ledgerline.client.v1.AccountStatus;

                    /** AccountState metadata */
                    metadata?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an AccountState. */
                type $Shape = ledgerline.client.v1.AccountState.$Properties;
            }

            /**
             * Properties of a LogBound.
             * @deprecated Use ledgerline.client.v1.LogBound.$Properties instead.
             */
            interface ILogBound extends ledgerline.client.v1.LogBound.$Properties {
            }

            /** Represents a LogBound. */
            class LogBound {

                /**
                 * Constructs a new LogBound.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.LogBound.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** LogBound offset. */
                offset: (number|null);

                /** LogBound time. */
                time: (number|null);

                /** LogBound bound. */
                bound?: ("offset"|"time");

                /**
                 * Creates a new LogBound instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns LogBound instance
                 */
                static create(properties: ledgerline.client.v1.LogBound.$Shape): ledgerline.client.v1.LogBound & ledgerline.client.v1.LogBound.$Shape;
                static create(properties?: ledgerline.client.v1.LogBound.$Properties): ledgerline.client.v1.LogBound;

                /**
                 * Encodes the specified LogBound message. Does not implicitly {@link ledgerline.client.v1.LogBound.verify|verify} messages.
                 * @param message LogBound message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.LogBound.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LogBound message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.LogBound & ledgerline.client.v1.LogBound.$Shape} LogBound
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.LogBound & ledgerline.client.v1.LogBound.$Shape;
            }

            namespace LogBound {

                /** Properties of a LogBound. */
                interface $Properties {

                    /** LogBound offset */
                    offset?: (number|null);

                    /** LogBound time */
                    time?: (number|null);

                    /** LogBound bound */
                    bound?: ("offset"|"time");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a LogBound. */
                type $Shape = {
                  offset?: number|null;
                  time?: number|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ bound?: undefined; offset?: null; time?: null }|{ bound?: "offset"; offset: number; time?: null }|{ bound?: "time"; offset?: null; time: number })
                );
            }

            /**
             * Properties of a ReadAccountsRequest.
             * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.$Properties instead.
             */
            interface IReadAccountsRequest extends ledgerline.client.v1.ReadAccountsRequest.$Properties {
            }

            /** Represents a ReadAccountsRequest. */
            class ReadAccountsRequest {

                /**
                 * Constructs a new ReadAccountsRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ReadAccountsRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ReadAccountsRequest partition. */
                partition: number;

                /** ReadAccountsRequest timeoutMs. */
                timeoutMs: number;

                /** ReadAccountsRequest get. */
                get: (ledgerline.client.v1.ReadAccountsRequest.Get|null);

                /** ReadAccountsRequest balances. */
                balances: (ledgerline.client.v1.ReadAccountsRequest.Balances|null);

                /** ReadAccountsRequest statement. */
                statement: (ledgerline.client.v1.ReadAccountsRequest.Statement|null);

                /** ReadAccountsRequest datedBalances. */
                datedBalances: (ledgerline.client.v1.ReadAccountsRequest.DatedBalances|null);

                /** ReadAccountsRequest datedStatement. */
                datedStatement: (ledgerline.client.v1.ReadAccountsRequest.DatedStatement|null);

                /** ReadAccountsRequest transaction. */
                transaction: (ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction|null);

                /** ReadAccountsRequest transactions. */
                transactions: (ledgerline.client.v1.ReadAccountsRequest.Transactions|null);

                /** ReadAccountsRequest hold. */
                hold: (ledgerline.client.v1.ReadAccountsRequest.Hold|null);

                /** ReadAccountsRequest grants. */
                grants: (ledgerline.client.v1.ReadAccountsRequest.Grants|null);

                /** ReadAccountsRequest query. */
                query?: ("get"|"balances"|"statement"|"datedBalances"|"datedStatement"|"transaction"|"transactions"|"hold"|"grants");

                /**
                 * Creates a new ReadAccountsRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ReadAccountsRequest instance
                 */
                static create(properties: ledgerline.client.v1.ReadAccountsRequest.$Shape): ledgerline.client.v1.ReadAccountsRequest & ledgerline.client.v1.ReadAccountsRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ReadAccountsRequest.$Properties): ledgerline.client.v1.ReadAccountsRequest;

                /**
                 * Encodes the specified ReadAccountsRequest message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.verify|verify} messages.
                 * @param message ReadAccountsRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ReadAccountsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReadAccountsRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ReadAccountsRequest & ledgerline.client.v1.ReadAccountsRequest.$Shape} ReadAccountsRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest & ledgerline.client.v1.ReadAccountsRequest.$Shape;
            }

            namespace ReadAccountsRequest {

                /** Properties of a ReadAccountsRequest. */
                interface $Properties {

                    /** ReadAccountsRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ReadAccountsRequest partition */
                    partition?: number;

                    /** ReadAccountsRequest timeoutMs */
                    timeoutMs?: number;

                    /** ReadAccountsRequest get */
                    get?: (ledgerline.client.v1.ReadAccountsRequest.Get.$Properties|null);

                    /** ReadAccountsRequest balances */
                    balances?: (ledgerline.client.v1.ReadAccountsRequest.Balances.$Properties|null);

                    /** ReadAccountsRequest statement */
                    statement?: (ledgerline.client.v1.ReadAccountsRequest.Statement.$Properties|null);

                    /** ReadAccountsRequest datedBalances */
                    datedBalances?: (ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Properties|null);

                    /** ReadAccountsRequest datedStatement */
                    datedStatement?: (ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties|null);

                    /** ReadAccountsRequest transaction */
                    transaction?: (ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Properties|null);

                    /** ReadAccountsRequest transactions */
                    transactions?: (ledgerline.client.v1.ReadAccountsRequest.Transactions.$Properties|null);

                    /** ReadAccountsRequest hold */
                    hold?: (ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties|null);

                    /** ReadAccountsRequest grants */
                    grants?: (ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties|null);

                    /** ReadAccountsRequest query */
                    query?: ("get"|"balances"|"statement"|"datedBalances"|"datedStatement"|"transaction"|"transactions"|"hold"|"grants");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ReadAccountsRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  timeoutMs?: number;
                  get?: ledgerline.client.v1.ReadAccountsRequest.Get.$Shape|null;
                  balances?: ledgerline.client.v1.ReadAccountsRequest.Balances.$Shape|null;
                  statement?: ledgerline.client.v1.ReadAccountsRequest.Statement.$Shape|null;
                  datedBalances?: ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Shape|null;
                  datedStatement?: ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Shape|null;
                  transaction?: ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Shape|null;
                  transactions?: ledgerline.client.v1.ReadAccountsRequest.Transactions.$Shape|null;
                  hold?: ledgerline.client.v1.ReadAccountsRequest.Hold.$Shape|null;
                  grants?: ledgerline.client.v1.ReadAccountsRequest.Grants.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ query?: undefined; get?: null; balances?: null; statement?: null; datedBalances?: null; datedStatement?: null; transaction?: null; transactions?: null; hold?: null; grants?: null }|{ query?: "get"; get: ledgerline.client.v1.ReadAccountsRequest.Get.$Shape; balances?: null; statement?: null; datedBalances?: null; datedStatement?: null; transaction?: null; transactions?: null; hold?: null; grants?: null }|{ query?: "balances"; get?: null; balances: ledgerline.client.v1.ReadAccountsRequest.Balances.$Shape; statement?: null; datedBalances?: null; datedStatement?: null; transaction?: null; transactions?: null; hold?: null; grants?: null }|{ query?: "statement"; get?: null; balances?: null; statement: ledgerline.client.v1.ReadAccountsRequest.Statement.$Shape; datedBalances?: null; datedStatement?: null; transaction?: null; transactions?: null; hold?: null; grants?: null }|{ query?: "datedBalances"; get?: null; balances?: null; statement?: null; datedBalances: ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Shape; datedStatement?: null; transaction?: null; transactions?: null; hold?: null; grants?: null }|{ query?: "datedStatement"; get?: null; balances?: null; statement?: null; datedBalances?: null; datedStatement: ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Shape; transaction?: null; transactions?: null; hold?: null; grants?: null }|{ query?: "transaction"; get?: null; balances?: null; statement?: null; datedBalances?: null; datedStatement?: null; transaction: ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Shape; transactions?: null; hold?: null; grants?: null }|{ query?: "transactions"; get?: null; balances?: null; statement?: null; datedBalances?: null; datedStatement?: null; transaction?: null; transactions: ledgerline.client.v1.ReadAccountsRequest.Transactions.$Shape; hold?: null; grants?: null }|{ query?: "hold"; get?: null; balances?: null; statement?: null; datedBalances?: null; datedStatement?: null; transaction?: null; transactions?: null; hold: ledgerline.client.v1.ReadAccountsRequest.Hold.$Shape; grants?: null }|{ query?: "grants"; get?: null; balances?: null; statement?: null; datedBalances?: null; datedStatement?: null; transaction?: null; transactions?: null; hold?: null; grants: ledgerline.client.v1.ReadAccountsRequest.Grants.$Shape })
                );

                /**
                 * Properties of a Grants.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties instead.
                 */
                interface IGrants extends ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties {
                }

                /** Represents a Grants. */
                class Grants {

                    /**
                     * Constructs a new Grants.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /**
                     * Creates a new Grants instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Grants instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Grants.$Shape): ledgerline.client.v1.ReadAccountsRequest.Grants & ledgerline.client.v1.ReadAccountsRequest.Grants.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties): ledgerline.client.v1.ReadAccountsRequest.Grants;

                    /**
                     * Encodes the specified Grants message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Grants.verify|verify} messages.
                     * @param message Grants message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Grants message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Grants & ledgerline.client.v1.ReadAccountsRequest.Grants.$Shape} Grants
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Grants & ledgerline.client.v1.ReadAccountsRequest.Grants.$Shape;
                }

                namespace Grants {

                    /** Properties of a Grants. */
                    interface $Properties {

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Grants. */
                    type $Shape = ledgerline.client.v1.ReadAccountsRequest.Grants.$Properties;
                }

                /**
                 * Properties of a Get.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Get.$Properties instead.
                 */
                interface IGet extends ledgerline.client.v1.ReadAccountsRequest.Get.$Properties {
                }

                /** Represents a Get. */
                class Get {

                    /**
                     * Constructs a new Get.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Get.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Get ids. */
                    ids: string[];

                    /**
                     * Creates a new Get instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Get instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Get.$Shape): ledgerline.client.v1.ReadAccountsRequest.Get & ledgerline.client.v1.ReadAccountsRequest.Get.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Get.$Properties): ledgerline.client.v1.ReadAccountsRequest.Get;

                    /**
                     * Encodes the specified Get message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Get.verify|verify} messages.
                     * @param message Get message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Get.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Get message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Get & ledgerline.client.v1.ReadAccountsRequest.Get.$Shape} Get
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Get & ledgerline.client.v1.ReadAccountsRequest.Get.$Shape;
                }

                namespace Get {

                    /** Properties of a Get. */
                    interface $Properties {

                        /** Get ids */
                        ids?: string[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Get. */
                    type $Shape = ledgerline.client.v1.ReadAccountsRequest.Get.$Properties;
                }

                /**
                 * Properties of a Balances.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Balances.$Properties instead.
                 */
                interface IBalances extends ledgerline.client.v1.ReadAccountsRequest.Balances.$Properties {
                }

                /** Represents a Balances. */
                class Balances {

                    /**
                     * Constructs a new Balances.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Balances.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Balances ids. */
                    ids: string[];

                    /** Balances asOf. */
                    asOf: ledgerline.client.v1.LogBound;

                    /**
                     * Creates a new Balances instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Balances instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Balances.$Shape): ledgerline.client.v1.ReadAccountsRequest.Balances & ledgerline.client.v1.ReadAccountsRequest.Balances.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Balances.$Properties): ledgerline.client.v1.ReadAccountsRequest.Balances;

                    /**
                     * Encodes the specified Balances message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Balances.verify|verify} messages.
                     * @param message Balances message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Balances.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Balances message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Balances & ledgerline.client.v1.ReadAccountsRequest.Balances.$Shape} Balances
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Balances & ledgerline.client.v1.ReadAccountsRequest.Balances.$Shape;
                }

                namespace Balances {

                    /** Properties of a Balances. */
                    interface $Properties {

                        /** Balances ids */
                        ids?: string[];

                        /** Balances asOf */
                        asOf?: ledgerline.client.v1.LogBound.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Balances. */
                    type $Shape = {
                      ids?: string[];
                      asOf?: ledgerline.client.v1.LogBound.$Shape;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a Statement.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Statement.$Properties instead.
                 */
                interface IStatement extends ledgerline.client.v1.ReadAccountsRequest.Statement.$Properties {
                }

                /** Represents a Statement. */
                class Statement {

                    /**
                     * Constructs a new Statement.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Statement.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Statement account. */
                    account: string;

                    /** Statement since. */
                    since: ledgerline.client.v1.LogBound;

                    /** Statement until. */
                    until: ledgerline.client.v1.LogBound;

                    /** Statement afterOffset. */
                    afterOffset: number;

                    /** Statement afterLeg. */
                    afterLeg: number;

                    /** Statement limit. */
                    limit: number;

                    /** Statement newestFirst. */
                    newestFirst: boolean;

                    /**
                     * Creates a new Statement instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Statement instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Statement.$Shape): ledgerline.client.v1.ReadAccountsRequest.Statement & ledgerline.client.v1.ReadAccountsRequest.Statement.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Statement.$Properties): ledgerline.client.v1.ReadAccountsRequest.Statement;

                    /**
                     * Encodes the specified Statement message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Statement.verify|verify} messages.
                     * @param message Statement message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Statement.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Statement message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Statement & ledgerline.client.v1.ReadAccountsRequest.Statement.$Shape} Statement
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Statement & ledgerline.client.v1.ReadAccountsRequest.Statement.$Shape;
                }

                namespace Statement {

                    /** Properties of a Statement. */
                    interface $Properties {

                        /** Statement account */
                        account?: string;

                        /** Statement since */
                        since?: ledgerline.client.v1.LogBound.$Properties;

                        /** Statement until */
                        until?: ledgerline.client.v1.LogBound.$Properties;

                        /** Statement afterOffset */
                        afterOffset?: number;

                        /** Statement afterLeg */
                        afterLeg?: number;

                        /** Statement limit */
                        limit?: number;

                        /** Statement newestFirst */
                        newestFirst?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Statement. */
                    type $Shape = {
                      account?: string;
                      since?: ledgerline.client.v1.LogBound.$Shape;
                      until?: ledgerline.client.v1.LogBound.$Shape;
                      afterOffset?: number;
                      afterLeg?: number;
                      limit?: number;
                      newestFirst?: boolean;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a DatedBalances.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Properties instead.
                 */
                interface IDatedBalances extends ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Properties {
                }

                /** Represents a DatedBalances. */
                class DatedBalances {

                    /**
                     * Constructs a new DatedBalances.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** DatedBalances ids. */
                    ids: string[];

                    /** DatedBalances asOf. */
                    asOf: ledgerline.client.v1.LogBound;

                    /** DatedBalances effectiveBefore. */
                    effectiveBefore: number;

                    /**
                     * Creates a new DatedBalances instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns DatedBalances instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Shape): ledgerline.client.v1.ReadAccountsRequest.DatedBalances & ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Properties): ledgerline.client.v1.ReadAccountsRequest.DatedBalances;

                    /**
                     * Encodes the specified DatedBalances message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.DatedBalances.verify|verify} messages.
                     * @param message DatedBalances message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a DatedBalances message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.DatedBalances & ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Shape} DatedBalances
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.DatedBalances & ledgerline.client.v1.ReadAccountsRequest.DatedBalances.$Shape;
                }

                namespace DatedBalances {

                    /** Properties of a DatedBalances. */
                    interface $Properties {

                        /** DatedBalances ids */
                        ids?: string[];

                        /** DatedBalances asOf */
                        asOf?: ledgerline.client.v1.LogBound.$Properties;

                        /** DatedBalances effectiveBefore */
                        effectiveBefore?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a DatedBalances. */
                    type $Shape = {
                      ids?: string[];
                      asOf?: ledgerline.client.v1.LogBound.$Shape;
                      effectiveBefore?: number;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a DatedStatement.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties instead.
                 */
                interface IDatedStatement extends ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties {
                }

                /** Represents a DatedStatement. */
                class DatedStatement {

                    /**
                     * Constructs a new DatedStatement.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** DatedStatement account. */
                    account: string;

                    /** DatedStatement since. */
                    since: (number|null);

                    /** DatedStatement until. */
                    until: (number|null);

                    /** DatedStatement untilOffset. */
                    untilOffset: number;

                    /** DatedStatement after. */
                    after: ledgerline.client.v1.ReadAccountsRequest.Position;

                    /** DatedStatement limit. */
                    limit: number;

                    /** DatedStatement newestFirst. */
                    newestFirst: boolean;

                    /**
                     * Creates a new DatedStatement instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns DatedStatement instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Shape): ledgerline.client.v1.ReadAccountsRequest.DatedStatement & ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties): ledgerline.client.v1.ReadAccountsRequest.DatedStatement;

                    /**
                     * Encodes the specified DatedStatement message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.DatedStatement.verify|verify} messages.
                     * @param message DatedStatement message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a DatedStatement message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.DatedStatement & ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Shape} DatedStatement
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.DatedStatement & ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Shape;
                }

                namespace DatedStatement {

                    /** Properties of a DatedStatement. */
                    interface $Properties {

                        /** DatedStatement account */
                        account?: string;

                        /** DatedStatement since */
                        since?: (number|null);

                        /** DatedStatement until */
                        until?: (number|null);

                        /** DatedStatement untilOffset */
                        untilOffset?: number;

                        /** DatedStatement after */
                        after?: ledgerline.client.v1.ReadAccountsRequest.Position.$Properties;

                        /** DatedStatement limit */
                        limit?: number;

                        /** DatedStatement newestFirst */
                        newestFirst?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a DatedStatement. */
                    type $Shape = ledgerline.client.v1.ReadAccountsRequest.DatedStatement.$Properties;
                }

                /**
                 * Properties of a Position.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Position.$Properties instead.
                 */
                interface IPosition extends ledgerline.client.v1.ReadAccountsRequest.Position.$Properties {
                }

                /** Represents a Position. */
                class Position {

                    /**
                     * Constructs a new Position.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Position.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Position effectiveAt. */
                    effectiveAt: number;

                    /** Position offset. */
                    offset: number;

                    /** Position leg. */
                    leg: number;

                    /**
                     * Creates a new Position instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Position instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Position.$Shape): ledgerline.client.v1.ReadAccountsRequest.Position & ledgerline.client.v1.ReadAccountsRequest.Position.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Position.$Properties): ledgerline.client.v1.ReadAccountsRequest.Position;

                    /**
                     * Encodes the specified Position message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Position.verify|verify} messages.
                     * @param message Position message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Position.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Position message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Position & ledgerline.client.v1.ReadAccountsRequest.Position.$Shape} Position
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Position & ledgerline.client.v1.ReadAccountsRequest.Position.$Shape;
                }

                namespace Position {

                    /** Properties of a Position. */
                    interface $Properties {

                        /** Position effectiveAt */
                        effectiveAt?: number;

                        /** Position offset */
                        offset?: number;

                        /** Position leg */
                        leg?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Position. */
                    type $Shape = ledgerline.client.v1.ReadAccountsRequest.Position.$Properties;
                }

                /**
                 * Properties of a KeyedTransaction.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Properties instead.
                 */
                interface IKeyedTransaction extends ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Properties {
                }

                /** Represents a KeyedTransaction. */
                class KeyedTransaction {

                    /**
                     * Constructs a new KeyedTransaction.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** KeyedTransaction key. */
                    key: ledgerline.client.v1.Key;

                    /**
                     * Creates a new KeyedTransaction instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns KeyedTransaction instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Shape): ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction & ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Properties): ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction;

                    /**
                     * Encodes the specified KeyedTransaction message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.verify|verify} messages.
                     * @param message KeyedTransaction message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a KeyedTransaction message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction & ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Shape} KeyedTransaction
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction & ledgerline.client.v1.ReadAccountsRequest.KeyedTransaction.$Shape;
                }

                namespace KeyedTransaction {

                    /** Properties of a KeyedTransaction. */
                    interface $Properties {

                        /** KeyedTransaction key */
                        key?: ledgerline.client.v1.Key.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a KeyedTransaction. */
                    type $Shape = {
                      key?: ledgerline.client.v1.Key.$Shape;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a Transactions.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Transactions.$Properties instead.
                 */
                interface ITransactions extends ledgerline.client.v1.ReadAccountsRequest.Transactions.$Properties {
                }

                /** Represents a Transactions. */
                class Transactions {

                    /**
                     * Constructs a new Transactions.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Transactions.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Transactions tags. */
                    tags: ledgerline.client.v1.Tag[];

                    /** Transactions since. */
                    since: ledgerline.client.v1.LogBound;

                    /** Transactions until. */
                    until: ledgerline.client.v1.LogBound;

                    /** Transactions afterOffset. */
                    afterOffset: number;

                    /** Transactions limit. */
                    limit: number;

                    /** Transactions newestFirst. */
                    newestFirst: boolean;

                    /** Transactions declined. */
                    declined: boolean;

                    /** Transactions hold. */
                    hold: string;

                    /**
                     * Creates a new Transactions instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Transactions instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Transactions.$Shape): ledgerline.client.v1.ReadAccountsRequest.Transactions & ledgerline.client.v1.ReadAccountsRequest.Transactions.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Transactions.$Properties): ledgerline.client.v1.ReadAccountsRequest.Transactions;

                    /**
                     * Encodes the specified Transactions message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Transactions.verify|verify} messages.
                     * @param message Transactions message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Transactions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Transactions message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Transactions & ledgerline.client.v1.ReadAccountsRequest.Transactions.$Shape} Transactions
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Transactions & ledgerline.client.v1.ReadAccountsRequest.Transactions.$Shape;
                }

                namespace Transactions {

                    /** Properties of a Transactions. */
                    interface $Properties {

                        /** Transactions tags */
                        tags?: ledgerline.client.v1.Tag.$Properties[];

                        /** Transactions since */
                        since?: ledgerline.client.v1.LogBound.$Properties;

                        /** Transactions until */
                        until?: ledgerline.client.v1.LogBound.$Properties;

                        /** Transactions afterOffset */
                        afterOffset?: number;

                        /** Transactions limit */
                        limit?: number;

                        /** Transactions newestFirst */
                        newestFirst?: boolean;

                        /** Transactions declined */
                        declined?: boolean;

                        /** Transactions hold */
                        hold?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Transactions. */
                    type $Shape = {
                      tags?: ledgerline.client.v1.Tag.$Shape[];
                      since?: ledgerline.client.v1.LogBound.$Shape;
                      until?: ledgerline.client.v1.LogBound.$Shape;
                      afterOffset?: number;
                      limit?: number;
                      newestFirst?: boolean;
                      declined?: boolean;
                      hold?: string;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a Hold.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties instead.
                 */
                interface IHold extends ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties {
                }

                /** Represents a Hold. */
                class Hold {

                    /**
                     * Constructs a new Hold.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Hold id. */
                    id: string;

                    /**
                     * Creates a new Hold instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Hold instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsRequest.Hold.$Shape): ledgerline.client.v1.ReadAccountsRequest.Hold & ledgerline.client.v1.ReadAccountsRequest.Hold.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties): ledgerline.client.v1.ReadAccountsRequest.Hold;

                    /**
                     * Encodes the specified Hold message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsRequest.Hold.verify|verify} messages.
                     * @param message Hold message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Hold message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsRequest.Hold & ledgerline.client.v1.ReadAccountsRequest.Hold.$Shape} Hold
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsRequest.Hold & ledgerline.client.v1.ReadAccountsRequest.Hold.$Shape;
                }

                namespace Hold {

                    /** Properties of a Hold. */
                    interface $Properties {

                        /** Hold id */
                        id?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Hold. */
                    type $Shape = ledgerline.client.v1.ReadAccountsRequest.Hold.$Properties;
                }
            }

            /**
             * Properties of a ReadAccountsResponse.
             * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.$Properties instead.
             */
            interface IReadAccountsResponse extends ledgerline.client.v1.ReadAccountsResponse.$Properties {
            }

            /** Represents a ReadAccountsResponse. */
            class ReadAccountsResponse {

                /**
                 * Constructs a new ReadAccountsResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ReadAccountsResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ReadAccountsResponse accounts. */
                accounts: (ledgerline.client.v1.ReadAccountsResponse.Accounts|null);

                /** ReadAccountsResponse balances. */
                balances: (ledgerline.client.v1.ReadAccountsResponse.Balances|null);

                /** ReadAccountsResponse statement. */
                statement: (ledgerline.client.v1.ReadAccountsResponse.Statement|null);

                /** ReadAccountsResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** ReadAccountsResponse transactions. */
                transactions: (ledgerline.client.v1.ReadAccountsResponse.Transactions|null);

                /** ReadAccountsResponse hold. */
                hold: (ledgerline.client.v1.ReadAccountsResponse.Hold|null);

                /** ReadAccountsResponse grants. */
                grants: (ledgerline.client.v1.ReadAccountsResponse.Grants|null);

                /** ReadAccountsResponse answer. */
                answer?: ("accounts"|"balances"|"statement"|"refusal"|"transactions"|"hold"|"grants");

                /**
                 * Creates a new ReadAccountsResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ReadAccountsResponse instance
                 */
                static create(properties: ledgerline.client.v1.ReadAccountsResponse.$Shape): ledgerline.client.v1.ReadAccountsResponse & ledgerline.client.v1.ReadAccountsResponse.$Shape;
                static create(properties?: ledgerline.client.v1.ReadAccountsResponse.$Properties): ledgerline.client.v1.ReadAccountsResponse;

                /**
                 * Encodes the specified ReadAccountsResponse message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.verify|verify} messages.
                 * @param message ReadAccountsResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ReadAccountsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReadAccountsResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ReadAccountsResponse & ledgerline.client.v1.ReadAccountsResponse.$Shape} ReadAccountsResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse & ledgerline.client.v1.ReadAccountsResponse.$Shape;
            }

            namespace ReadAccountsResponse {

                /** Properties of a ReadAccountsResponse. */
                interface $Properties {

                    /** ReadAccountsResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ReadAccountsResponse accounts */
                    accounts?: (ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties|null);

                    /** ReadAccountsResponse balances */
                    balances?: (ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties|null);

                    /** ReadAccountsResponse statement */
                    statement?: (ledgerline.client.v1.ReadAccountsResponse.Statement.$Properties|null);

                    /** ReadAccountsResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** ReadAccountsResponse transactions */
                    transactions?: (ledgerline.client.v1.ReadAccountsResponse.Transactions.$Properties|null);

                    /** ReadAccountsResponse hold */
                    hold?: (ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties|null);

                    /** ReadAccountsResponse grants */
                    grants?: (ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties|null);

                    /** ReadAccountsResponse answer */
                    answer?: ("accounts"|"balances"|"statement"|"refusal"|"transactions"|"hold"|"grants");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ReadAccountsResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  accounts?: ledgerline.client.v1.ReadAccountsResponse.Accounts.$Shape|null;
                  balances?: ledgerline.client.v1.ReadAccountsResponse.Balances.$Shape|null;
                  statement?: ledgerline.client.v1.ReadAccountsResponse.Statement.$Shape|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  transactions?: ledgerline.client.v1.ReadAccountsResponse.Transactions.$Shape|null;
                  hold?: ledgerline.client.v1.ReadAccountsResponse.Hold.$Shape|null;
                  grants?: ledgerline.client.v1.ReadAccountsResponse.Grants.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; accounts?: null; balances?: null; statement?: null; refusal?: null; transactions?: null; hold?: null; grants?: null }|{ answer?: "accounts"; accounts: ledgerline.client.v1.ReadAccountsResponse.Accounts.$Shape; balances?: null; statement?: null; refusal?: null; transactions?: null; hold?: null; grants?: null }|{ answer?: "balances"; accounts?: null; balances: ledgerline.client.v1.ReadAccountsResponse.Balances.$Shape; statement?: null; refusal?: null; transactions?: null; hold?: null; grants?: null }|{ answer?: "statement"; accounts?: null; balances?: null; statement: ledgerline.client.v1.ReadAccountsResponse.Statement.$Shape; refusal?: null; transactions?: null; hold?: null; grants?: null }|{ answer?: "refusal"; accounts?: null; balances?: null; statement?: null; refusal: ledgerline.client.v1.Refusal.$Shape; transactions?: null; hold?: null; grants?: null }|{ answer?: "transactions"; accounts?: null; balances?: null; statement?: null; refusal?: null; transactions: ledgerline.client.v1.ReadAccountsResponse.Transactions.$Shape; hold?: null; grants?: null }|{ answer?: "hold"; accounts?: null; balances?: null; statement?: null; refusal?: null; transactions?: null; hold: ledgerline.client.v1.ReadAccountsResponse.Hold.$Shape; grants?: null }|{ answer?: "grants"; accounts?: null; balances?: null; statement?: null; refusal?: null; transactions?: null; hold?: null; grants: ledgerline.client.v1.ReadAccountsResponse.Grants.$Shape })
                );

                /**
                 * Properties of a Grants.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties instead.
                 */
                interface IGrants extends ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties {
                }

                /** Represents a Grants. */
                class Grants {

                    /**
                     * Constructs a new Grants.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Grants grants. */
                    grants: ledgerline.client.v1.AccountOperation.Grant[];

                    /**
                     * Creates a new Grants instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Grants instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Grants.$Shape): ledgerline.client.v1.ReadAccountsResponse.Grants & ledgerline.client.v1.ReadAccountsResponse.Grants.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties): ledgerline.client.v1.ReadAccountsResponse.Grants;

                    /**
                     * Encodes the specified Grants message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Grants.verify|verify} messages.
                     * @param message Grants message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Grants message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Grants & ledgerline.client.v1.ReadAccountsResponse.Grants.$Shape} Grants
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Grants & ledgerline.client.v1.ReadAccountsResponse.Grants.$Shape;
                }

                namespace Grants {

                    /** Properties of a Grants. */
                    interface $Properties {

                        /** Grants grants */
                        grants?: ledgerline.client.v1.AccountOperation.Grant.$Properties[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Grants. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.Grants.$Properties;
                }

                /**
                 * Properties of a Hold.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties instead.
                 */
                interface IHold extends ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties {
                }

                /** Represents a Hold. */
                class Hold {

                    /**
                     * Constructs a new Hold.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Hold hold. */
                    hold: ledgerline.client.v1.ReadAccountsResponse.FoundHold;

                    /**
                     * Creates a new Hold instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Hold instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Hold.$Shape): ledgerline.client.v1.ReadAccountsResponse.Hold & ledgerline.client.v1.ReadAccountsResponse.Hold.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties): ledgerline.client.v1.ReadAccountsResponse.Hold;

                    /**
                     * Encodes the specified Hold message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Hold.verify|verify} messages.
                     * @param message Hold message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Hold message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Hold & ledgerline.client.v1.ReadAccountsResponse.Hold.$Shape} Hold
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Hold & ledgerline.client.v1.ReadAccountsResponse.Hold.$Shape;
                }

                namespace Hold {

                    /** Properties of a Hold. */
                    interface $Properties {

                        /** Hold hold */
                        hold?: ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Hold. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.Hold.$Properties;
                }

                /**
                 * Properties of a FoundHold.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties instead.
                 */
                interface IFoundHold extends ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties {
                }

                /** Represents a FoundHold. */
                class FoundHold {

                    /**
                     * Constructs a new FoundHold.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** FoundHold id. */
                    id: string;

                    /** FoundHold from. */
                    from: string;

                    /** FoundHold to. */
                    to: string;

                    /** FoundHold amount. */
                    amount: string;

                    /** FoundHold expiresAt. */
                    expiresAt: (number|null);

                    /** FoundHold placedAt. */
                    placedAt: number;

                    /** FoundHold state. */
                    state: ledgerline.client.v1.HoldState;

                    /** FoundHold captured. */
                    captured: string;

                    /**
                     * Creates a new FoundHold instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns FoundHold instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Shape): ledgerline.client.v1.ReadAccountsResponse.FoundHold & ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties): ledgerline.client.v1.ReadAccountsResponse.FoundHold;

                    /**
                     * Encodes the specified FoundHold message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.FoundHold.verify|verify} messages.
                     * @param message FoundHold message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a FoundHold message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.FoundHold & ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Shape} FoundHold
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.FoundHold & ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Shape;
                }

                namespace FoundHold {

                    /** Properties of a FoundHold. */
                    interface $Properties {

                        /** FoundHold id */
                        id?: string;

                        /** FoundHold from */
                        from?: string;

                        /** FoundHold to */
                        to?: string;

                        /** FoundHold amount */
                        amount?: string;

                        /** FoundHold expiresAt */
                        expiresAt?: (number|null);

                        /** FoundHold placedAt */
                        placedAt?: number;

                        /** FoundHold state */
                        state?: ledgerline.client.v1.HoldState;

                        /** FoundHold captured */
                        captured?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a FoundHold. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.FoundHold.$Properties;
                }

                /**
                 * Properties of an Accounts.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties instead.
                 */
                interface IAccounts extends ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties {
                }

                /** Represents an Accounts. */
                class Accounts {

                    /**
                     * Constructs a new Accounts.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Accounts offset. */
                    offset: number;

                    /** Accounts accounts. */
                    accounts: ledgerline.client.v1.AccountState[];

                    /**
                     * Creates a new Accounts instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Accounts instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Accounts.$Shape): ledgerline.client.v1.ReadAccountsResponse.Accounts & ledgerline.client.v1.ReadAccountsResponse.Accounts.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties): ledgerline.client.v1.ReadAccountsResponse.Accounts;

                    /**
                     * Encodes the specified Accounts message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Accounts.verify|verify} messages.
                     * @param message Accounts message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an Accounts message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Accounts & ledgerline.client.v1.ReadAccountsResponse.Accounts.$Shape} Accounts
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Accounts & ledgerline.client.v1.ReadAccountsResponse.Accounts.$Shape;
                }

                namespace Accounts {

                    /** Properties of an Accounts. */
                    interface $Properties {

                        /** Accounts offset */
                        offset?: number;

                        /** Accounts accounts */
                        accounts?: ledgerline.client.v1.AccountState.$Properties[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an Accounts. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.Accounts.$Properties;
                }

                /**
                 * Properties of a Balances.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties instead.
                 */
                interface IBalances extends ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties {
                }

                /** Represents a Balances. */
                class Balances {

                    /**
                     * Constructs a new Balances.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Balances offset. */
                    offset: number;

                    /** Balances balances. */
                    balances: ledgerline.client.v1.ReadAccountsResponse.Balance[];

                    /** Balances final. */
                    final: boolean;

                    /**
                     * Creates a new Balances instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Balances instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Balances.$Shape): ledgerline.client.v1.ReadAccountsResponse.Balances & ledgerline.client.v1.ReadAccountsResponse.Balances.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties): ledgerline.client.v1.ReadAccountsResponse.Balances;

                    /**
                     * Encodes the specified Balances message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Balances.verify|verify} messages.
                     * @param message Balances message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Balances message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Balances & ledgerline.client.v1.ReadAccountsResponse.Balances.$Shape} Balances
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Balances & ledgerline.client.v1.ReadAccountsResponse.Balances.$Shape;
                }

                namespace Balances {

                    /** Properties of a Balances. */
                    interface $Properties {

                        /** Balances offset */
                        offset?: number;

                        /** Balances balances */
                        balances?: ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties[];

                        /** Balances final */
                        final?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Balances. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.Balances.$Properties;
                }

                /**
                 * Properties of a Balance.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties instead.
                 */
                interface IBalance extends ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties {
                }

                /** Represents a Balance. */
                class Balance {

                    /**
                     * Constructs a new Balance.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Balance asset. */
                    asset: string;

                    /** Balance balance. */
                    balance: string;

                    /**
                     * Creates a new Balance instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Balance instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Balance.$Shape): ledgerline.client.v1.ReadAccountsResponse.Balance & ledgerline.client.v1.ReadAccountsResponse.Balance.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties): ledgerline.client.v1.ReadAccountsResponse.Balance;

                    /**
                     * Encodes the specified Balance message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Balance.verify|verify} messages.
                     * @param message Balance message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Balance message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Balance & ledgerline.client.v1.ReadAccountsResponse.Balance.$Shape} Balance
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Balance & ledgerline.client.v1.ReadAccountsResponse.Balance.$Shape;
                }

                namespace Balance {

                    /** Properties of a Balance. */
                    interface $Properties {

                        /** Balance asset */
                        asset?: string;

                        /** Balance balance */
                        balance?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Balance. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.Balance.$Properties;
                }

                /**
                 * Properties of a Statement.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Statement.$Properties instead.
                 */
                interface IStatement extends ledgerline.client.v1.ReadAccountsResponse.Statement.$Properties {
                }

                /** Represents a Statement. */
                class Statement {

                    /**
                     * Constructs a new Statement.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Statement.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Statement untilOffset. */
                    untilOffset: number;

                    /** Statement lines. */
                    lines: ledgerline.client.v1.ReadAccountsResponse.Line[];

                    /** Statement more. */
                    more: boolean;

                    /**
                     * Creates a new Statement instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Statement instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Statement.$Shape): ledgerline.client.v1.ReadAccountsResponse.Statement & ledgerline.client.v1.ReadAccountsResponse.Statement.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Statement.$Properties): ledgerline.client.v1.ReadAccountsResponse.Statement;

                    /**
                     * Encodes the specified Statement message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Statement.verify|verify} messages.
                     * @param message Statement message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Statement.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Statement message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Statement & ledgerline.client.v1.ReadAccountsResponse.Statement.$Shape} Statement
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Statement & ledgerline.client.v1.ReadAccountsResponse.Statement.$Shape;
                }

                namespace Statement {

                    /** Properties of a Statement. */
                    interface $Properties {

                        /** Statement untilOffset */
                        untilOffset?: number;

                        /** Statement lines */
                        lines?: ledgerline.client.v1.ReadAccountsResponse.Line.$Properties[];

                        /** Statement more */
                        more?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Statement. */
                    type $Shape = {
                      untilOffset?: number;
                      lines?: ledgerline.client.v1.ReadAccountsResponse.Line.$Shape[];
                      more?: boolean;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a Line.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Line.$Properties instead.
                 */
                interface ILine extends ledgerline.client.v1.ReadAccountsResponse.Line.$Properties {
                }

                /** Represents a Line. */
                class Line {

                    /**
                     * Constructs a new Line.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Line.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Line offset. */
                    offset: number;

                    /** Line leg. */
                    leg: number;

                    /** Line entry. */
                    entry: ledgerline.client.v1.EntryPlace;

                    /** Line timestamp. */
                    timestamp: number;

                    /** Line key. */
                    key: ledgerline.client.v1.Key;

                    /** Line type. */
                    type: string;

                    /** Line counterparty. */
                    counterparty: string;

                    /** Line amount. */
                    amount: string;

                    /** Line balance. */
                    balance: string;

                    /** Line isLastOfTransaction. */
                    isLastOfTransaction: boolean;

                    /** Line effectiveAt. */
                    effectiveAt: (number|null);

                    /** Line tags. */
                    tags: ledgerline.client.v1.Tag[];

                    /** Line reverses. */
                    reverses: ledgerline.client.v1.TransactionRef[];

                    /**
                     * Creates a new Line instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Line instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Line.$Shape): ledgerline.client.v1.ReadAccountsResponse.Line & ledgerline.client.v1.ReadAccountsResponse.Line.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Line.$Properties): ledgerline.client.v1.ReadAccountsResponse.Line;

                    /**
                     * Encodes the specified Line message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Line.verify|verify} messages.
                     * @param message Line message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Line.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Line message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Line & ledgerline.client.v1.ReadAccountsResponse.Line.$Shape} Line
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Line & ledgerline.client.v1.ReadAccountsResponse.Line.$Shape;
                }

                namespace Line {

                    /** Properties of a Line. */
                    interface $Properties {

                        /** Line offset */
                        offset?: number;

                        /** Line leg */
                        leg?: number;

                        /** Line entry */
                        entry?: ledgerline.client.v1.EntryPlace.$Properties;

                        /** Line timestamp */
                        timestamp?: number;

                        /** Line key */
                        key?: ledgerline.client.v1.Key.$Properties;

                        /** Line type */
                        type?: string;

                        /** Line counterparty */
                        counterparty?: string;

                        /** Line amount */
                        amount?: string;

                        /** Line balance */
                        balance?: string;

                        /** Line isLastOfTransaction */
                        isLastOfTransaction?: boolean;

                        /** Line effectiveAt */
                        effectiveAt?: (number|null);

                        /** Line tags */
                        tags?: ledgerline.client.v1.Tag.$Properties[];

                        /** Line reverses */
                        reverses?: ledgerline.client.v1.TransactionRef.$Properties[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Line. */
                    type $Shape = {
                      offset?: number;
                      leg?: number;
                      entry?: ledgerline.client.v1.EntryPlace.$Shape;
                      timestamp?: number;
                      key?: ledgerline.client.v1.Key.$Shape;
                      type?: string;
                      counterparty?: string;
                      amount?: string;
                      balance?: string;
                      isLastOfTransaction?: boolean;
                      effectiveAt?: number|null;
                      tags?: ledgerline.client.v1.Tag.$Shape[];
                      reverses?: ledgerline.client.v1.TransactionRef.$Shape[];
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of a Transactions.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.Transactions.$Properties instead.
                 */
                interface ITransactions extends ledgerline.client.v1.ReadAccountsResponse.Transactions.$Properties {
                }

                /** Represents a Transactions. */
                class Transactions {

                    /**
                     * Constructs a new Transactions.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.Transactions.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Transactions transactions. */
                    transactions: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction[];

                    /** Transactions rest. */
                    rest: ledgerline.client.v1.ReadAccountsResponse.OffsetRange;

                    /**
                     * Creates a new Transactions instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Transactions instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.Transactions.$Shape): ledgerline.client.v1.ReadAccountsResponse.Transactions & ledgerline.client.v1.ReadAccountsResponse.Transactions.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.Transactions.$Properties): ledgerline.client.v1.ReadAccountsResponse.Transactions;

                    /**
                     * Encodes the specified Transactions message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.Transactions.verify|verify} messages.
                     * @param message Transactions message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.Transactions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Transactions message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.Transactions & ledgerline.client.v1.ReadAccountsResponse.Transactions.$Shape} Transactions
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.Transactions & ledgerline.client.v1.ReadAccountsResponse.Transactions.$Shape;
                }

                namespace Transactions {

                    /** Properties of a Transactions. */
                    interface $Properties {

                        /** Transactions transactions */
                        transactions?: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Properties[];

                        /** Transactions rest */
                        rest?: ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Transactions. */
                    type $Shape = {
                      transactions?: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Shape[];
                      rest?: ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Shape;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of an OffsetRange.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties instead.
                 */
                interface IOffsetRange extends ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties {
                }

                /** Represents an OffsetRange. */
                class OffsetRange {

                    /**
                     * Constructs a new OffsetRange.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** OffsetRange since. */
                    since: number;

                    /** OffsetRange until. */
                    until: number;

                    /**
                     * Creates a new OffsetRange instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns OffsetRange instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Shape): ledgerline.client.v1.ReadAccountsResponse.OffsetRange & ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties): ledgerline.client.v1.ReadAccountsResponse.OffsetRange;

                    /**
                     * Encodes the specified OffsetRange message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.OffsetRange.verify|verify} messages.
                     * @param message OffsetRange message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an OffsetRange message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.OffsetRange & ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Shape} OffsetRange
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.OffsetRange & ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Shape;
                }

                namespace OffsetRange {

                    /** Properties of an OffsetRange. */
                    interface $Properties {

                        /** OffsetRange since */
                        since?: number;

                        /** OffsetRange until */
                        until?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an OffsetRange. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.OffsetRange.$Properties;
                }

                /**
                 * Properties of a LoggedTransaction.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Properties instead.
                 */
                interface ILoggedTransaction extends ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Properties {
                }

                /** Represents a LoggedTransaction. */
                class LoggedTransaction {

                    /**
                     * Constructs a new LoggedTransaction.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** LoggedTransaction offset. */
                    offset: number;

                    /** LoggedTransaction entry. */
                    entry: ledgerline.client.v1.EntryPlace;

                    /** LoggedTransaction timestamp. */
                    timestamp: number;

                    /** LoggedTransaction transaction. */
                    transaction: Uint8Array;

                    /** LoggedTransaction outcome. */
                    outcome: Uint8Array;

                    /** LoggedTransaction assets. */
                    assets: ledgerline.client.v1.ReadAccountsResponse.AccountAsset[];

                    /** LoggedTransaction reversedBy. */
                    reversedBy: ledgerline.client.v1.TransactionRef;

                    /**
                     * Creates a new LoggedTransaction instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns LoggedTransaction instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Shape): ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction & ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Properties): ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction;

                    /**
                     * Encodes the specified LoggedTransaction message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.verify|verify} messages.
                     * @param message LoggedTransaction message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a LoggedTransaction message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction & ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Shape} LoggedTransaction
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction & ledgerline.client.v1.ReadAccountsResponse.LoggedTransaction.$Shape;
                }

                namespace LoggedTransaction {

                    /** Properties of a LoggedTransaction. */
                    interface $Properties {

                        /** LoggedTransaction offset */
                        offset?: number;

                        /** LoggedTransaction entry */
                        entry?: ledgerline.client.v1.EntryPlace.$Properties;

                        /** LoggedTransaction timestamp */
                        timestamp?: number;

                        /** LoggedTransaction transaction */
                        transaction?: Uint8Array;

                        /** LoggedTransaction outcome */
                        outcome?: Uint8Array;

                        /** LoggedTransaction assets */
                        assets?: ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties[];

                        /** LoggedTransaction reversedBy */
                        reversedBy?: ledgerline.client.v1.TransactionRef.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a LoggedTransaction. */
                    type $Shape = {
                      offset?: number;
                      entry?: ledgerline.client.v1.EntryPlace.$Shape;
                      timestamp?: number;
                      transaction?: Uint8Array;
                      outcome?: Uint8Array;
                      assets?: ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Shape[];
                      reversedBy?: ledgerline.client.v1.TransactionRef.$Shape;
                      $unknowns?: Uint8Array[];
                    };
                }

                /**
                 * Properties of an AccountAsset.
                 * @deprecated Use ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties instead.
                 */
                interface IAccountAsset extends ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties {
                }

                /** Represents an AccountAsset. */
                class AccountAsset {

                    /**
                     * Constructs a new AccountAsset.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** AccountAsset id. */
                    id: string;

                    /** AccountAsset asset. */
                    asset: string;

                    /**
                     * Creates a new AccountAsset instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns AccountAsset instance
                     */
                    static create(properties: ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Shape): ledgerline.client.v1.ReadAccountsResponse.AccountAsset & ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Shape;
                    static create(properties?: ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties): ledgerline.client.v1.ReadAccountsResponse.AccountAsset;

                    /**
                     * Encodes the specified AccountAsset message. Does not implicitly {@link ledgerline.client.v1.ReadAccountsResponse.AccountAsset.verify|verify} messages.
                     * @param message AccountAsset message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes an AccountAsset message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ReadAccountsResponse.AccountAsset & ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Shape} AccountAsset
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadAccountsResponse.AccountAsset & ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Shape;
                }

                namespace AccountAsset {

                    /** Properties of an AccountAsset. */
                    interface $Properties {

                        /** AccountAsset id */
                        id?: string;

                        /** AccountAsset asset */
                        asset?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of an AccountAsset. */
                    type $Shape = ledgerline.client.v1.ReadAccountsResponse.AccountAsset.$Properties;
                }
            }

            /**
             * Properties of a ScanAccountsRequest.
             * @deprecated Use ledgerline.client.v1.ScanAccountsRequest.$Properties instead.
             */
            interface IScanAccountsRequest extends ledgerline.client.v1.ScanAccountsRequest.$Properties {
            }

            /** Represents a ScanAccountsRequest. */
            class ScanAccountsRequest {

                /**
                 * Constructs a new ScanAccountsRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ScanAccountsRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ScanAccountsRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ScanAccountsRequest partition. */
                partition: number;

                /** ScanAccountsRequest timeoutMs. */
                timeoutMs: number;

                /** ScanAccountsRequest get. */
                get: (ledgerline.client.v1.ReadAccountsRequest.Get|null);

                /** ScanAccountsRequest list. */
                list: (ledgerline.client.v1.ScanAccountsRequest.List|null);

                /** ScanAccountsRequest holds. */
                holds: (ledgerline.client.v1.ScanAccountsRequest.Holds|null);

                /** ScanAccountsRequest totals. */
                totals: (ledgerline.client.v1.ScanAccountsRequest.Totals|null);

                /** ScanAccountsRequest tree. */
                tree: (ledgerline.client.v1.ScanAccountsRequest.Tree|null);

                /** ScanAccountsRequest past. */
                past: (ledgerline.client.v1.ScanAccountsRequest.Past|null);

                /** ScanAccountsRequest query. */
                query?: ("get"|"list"|"holds"|"totals"|"tree"|"past");

                /**
                 * Creates a new ScanAccountsRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ScanAccountsRequest instance
                 */
                static create(properties: ledgerline.client.v1.ScanAccountsRequest.$Shape): ledgerline.client.v1.ScanAccountsRequest & ledgerline.client.v1.ScanAccountsRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ScanAccountsRequest.$Properties): ledgerline.client.v1.ScanAccountsRequest;

                /**
                 * Encodes the specified ScanAccountsRequest message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsRequest.verify|verify} messages.
                 * @param message ScanAccountsRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ScanAccountsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ScanAccountsRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ScanAccountsRequest & ledgerline.client.v1.ScanAccountsRequest.$Shape} ScanAccountsRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsRequest & ledgerline.client.v1.ScanAccountsRequest.$Shape;
            }

            namespace ScanAccountsRequest {

                /** Properties of a ScanAccountsRequest. */
                interface $Properties {

                    /** ScanAccountsRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ScanAccountsRequest partition */
                    partition?: number;

                    /** ScanAccountsRequest timeoutMs */
                    timeoutMs?: number;

                    /** ScanAccountsRequest get */
                    get?: (ledgerline.client.v1.ReadAccountsRequest.Get.$Properties|null);

                    /** ScanAccountsRequest list */
                    list?: (ledgerline.client.v1.ScanAccountsRequest.List.$Properties|null);

                    /** ScanAccountsRequest holds */
                    holds?: (ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties|null);

                    /** ScanAccountsRequest totals */
                    totals?: (ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties|null);

                    /** ScanAccountsRequest tree */
                    tree?: (ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties|null);

                    /** ScanAccountsRequest past */
                    past?: (ledgerline.client.v1.ScanAccountsRequest.Past.$Properties|null);

                    /** ScanAccountsRequest query */
                    query?: ("get"|"list"|"holds"|"totals"|"tree"|"past");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ScanAccountsRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  partition?: number;
                  timeoutMs?: number;
                  get?: ledgerline.client.v1.ReadAccountsRequest.Get.$Shape|null;
                  list?: ledgerline.client.v1.ScanAccountsRequest.List.$Shape|null;
                  holds?: ledgerline.client.v1.ScanAccountsRequest.Holds.$Shape|null;
                  totals?: ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape|null;
                  tree?: ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape|null;
                  past?: ledgerline.client.v1.ScanAccountsRequest.Past.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ query?: undefined; get?: null; list?: null; holds?: null; totals?: null; tree?: null; past?: null }|{ query?: "get"; get: ledgerline.client.v1.ReadAccountsRequest.Get.$Shape; list?: null; holds?: null; totals?: null; tree?: null; past?: null }|{ query?: "list"; get?: null; list: ledgerline.client.v1.ScanAccountsRequest.List.$Shape; holds?: null; totals?: null; tree?: null; past?: null }|{ query?: "holds"; get?: null; list?: null; holds: ledgerline.client.v1.ScanAccountsRequest.Holds.$Shape; totals?: null; tree?: null; past?: null }|{ query?: "totals"; get?: null; list?: null; holds?: null; totals: ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape; tree?: null; past?: null }|{ query?: "tree"; get?: null; list?: null; holds?: null; totals?: null; tree: ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape; past?: null }|{ query?: "past"; get?: null; list?: null; holds?: null; totals?: null; tree?: null; past: ledgerline.client.v1.ScanAccountsRequest.Past.$Shape })
                );

                /**
                 * Properties of a Past.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsRequest.Past.$Properties instead.
                 */
                interface IPast extends ledgerline.client.v1.ScanAccountsRequest.Past.$Properties {
                }

                /** Represents a Past. */
                class Past {

                    /**
                     * Constructs a new Past.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsRequest.Past.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Past asOf. */
                    asOf: ledgerline.client.v1.LogBound;

                    /** Past effectiveBefore. */
                    effectiveBefore: (number|null);

                    /** Past list. */
                    list: (ledgerline.client.v1.ScanAccountsRequest.List|null);

                    /** Past totals. */
                    totals: (ledgerline.client.v1.ScanAccountsRequest.Totals|null);

                    /** Past tree. */
                    tree: (ledgerline.client.v1.ScanAccountsRequest.Tree|null);

                    /** Past report. */
                    report?: ("list"|"totals"|"tree");

                    /**
                     * Creates a new Past instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Past instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsRequest.Past.$Shape): ledgerline.client.v1.ScanAccountsRequest.Past & ledgerline.client.v1.ScanAccountsRequest.Past.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsRequest.Past.$Properties): ledgerline.client.v1.ScanAccountsRequest.Past;

                    /**
                     * Encodes the specified Past message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsRequest.Past.verify|verify} messages.
                     * @param message Past message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsRequest.Past.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Past message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsRequest.Past & ledgerline.client.v1.ScanAccountsRequest.Past.$Shape} Past
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsRequest.Past & ledgerline.client.v1.ScanAccountsRequest.Past.$Shape;
                }

                namespace Past {

                    /** Properties of a Past. */
                    interface $Properties {

                        /** Past asOf */
                        asOf?: ledgerline.client.v1.LogBound.$Properties;

                        /** Past effectiveBefore */
                        effectiveBefore?: (number|null);

                        /** Past list */
                        list?: (ledgerline.client.v1.ScanAccountsRequest.List.$Properties|null);

                        /** Past totals */
                        totals?: (ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties|null);

                        /** Past tree */
                        tree?: (ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties|null);

                        /** Past report */
                        report?: ("list"|"totals"|"tree");

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Narrowed shape of a Past. */
                    type $Shape = {
                      asOf?: ledgerline.client.v1.LogBound.$Shape;
                      effectiveBefore?: number|null;
                      list?: ledgerline.client.v1.ScanAccountsRequest.List.$Shape|null;
                      totals?: ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape|null;
                      tree?: ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape|null;
                      $unknowns?: Uint8Array[];
                    } & (
                      ({ report?: undefined; list?: null; totals?: null; tree?: null }|{ report?: "list"; list: ledgerline.client.v1.ScanAccountsRequest.List.$Shape; totals?: null; tree?: null }|{ report?: "totals"; list?: null; totals: ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape; tree?: null }|{ report?: "tree"; list?: null; totals?: null; tree: ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape })
                    );
                }

                /**
                 * Properties of a List.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsRequest.List.$Properties instead.
                 */
                interface IList extends ledgerline.client.v1.ScanAccountsRequest.List.$Properties {
                }

                /** Represents a List. */
                class List {

                    /**
                     * Constructs a new List.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsRequest.List.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** List prefix. */
                    prefix: string;

                    /** List after. */
                    after: string;

                    /** List limit. */
                    limit: number;

                    /**
                     * Creates a new List instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns List instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsRequest.List.$Shape): ledgerline.client.v1.ScanAccountsRequest.List & ledgerline.client.v1.ScanAccountsRequest.List.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsRequest.List.$Properties): ledgerline.client.v1.ScanAccountsRequest.List;

                    /**
                     * Encodes the specified List message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsRequest.List.verify|verify} messages.
                     * @param message List message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsRequest.List.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a List message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsRequest.List & ledgerline.client.v1.ScanAccountsRequest.List.$Shape} List
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsRequest.List & ledgerline.client.v1.ScanAccountsRequest.List.$Shape;
                }

                namespace List {

                    /** Properties of a List. */
                    interface $Properties {

                        /** List prefix */
                        prefix?: string;

                        /** List after */
                        after?: string;

                        /** List limit */
                        limit?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a List. */
                    type $Shape = ledgerline.client.v1.ScanAccountsRequest.List.$Properties;
                }

                /**
                 * Properties of a Tree.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties instead.
                 */
                interface ITree extends ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties {
                }

                /** Represents a Tree. */
                class Tree {

                    /**
                     * Constructs a new Tree.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Tree prefix. */
                    prefix: string;

                    /** Tree delimiters. */
                    delimiters: string;

                    /** Tree after. */
                    after: string;

                    /** Tree limit. */
                    limit: number;

                    /**
                     * Creates a new Tree instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Tree instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape): ledgerline.client.v1.ScanAccountsRequest.Tree & ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties): ledgerline.client.v1.ScanAccountsRequest.Tree;

                    /**
                     * Encodes the specified Tree message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsRequest.Tree.verify|verify} messages.
                     * @param message Tree message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Tree message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsRequest.Tree & ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape} Tree
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsRequest.Tree & ledgerline.client.v1.ScanAccountsRequest.Tree.$Shape;
                }

                namespace Tree {

                    /** Properties of a Tree. */
                    interface $Properties {

                        /** Tree prefix */
                        prefix?: string;

                        /** Tree delimiters */
                        delimiters?: string;

                        /** Tree after */
                        after?: string;

                        /** Tree limit */
                        limit?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Tree. */
                    type $Shape = ledgerline.client.v1.ScanAccountsRequest.Tree.$Properties;
                }

                /**
                 * Properties of a Holds.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties instead.
                 */
                interface IHolds extends ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties {
                }

                /** Represents a Holds. */
                class Holds {

                    /**
                     * Constructs a new Holds.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Holds account. */
                    account: string;

                    /** Holds afterOffset. */
                    afterOffset: number;

                    /**
                     * Creates a new Holds instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Holds instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsRequest.Holds.$Shape): ledgerline.client.v1.ScanAccountsRequest.Holds & ledgerline.client.v1.ScanAccountsRequest.Holds.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties): ledgerline.client.v1.ScanAccountsRequest.Holds;

                    /**
                     * Encodes the specified Holds message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsRequest.Holds.verify|verify} messages.
                     * @param message Holds message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Holds message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsRequest.Holds & ledgerline.client.v1.ScanAccountsRequest.Holds.$Shape} Holds
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsRequest.Holds & ledgerline.client.v1.ScanAccountsRequest.Holds.$Shape;
                }

                namespace Holds {

                    /** Properties of a Holds. */
                    interface $Properties {

                        /** Holds account */
                        account?: string;

                        /** Holds afterOffset */
                        afterOffset?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Holds. */
                    type $Shape = ledgerline.client.v1.ScanAccountsRequest.Holds.$Properties;
                }

                /**
                 * Properties of a Totals.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties instead.
                 */
                interface ITotals extends ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties {
                }

                /** Represents a Totals. */
                class Totals {

                    /**
                     * Constructs a new Totals.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Totals prefix. */
                    prefix: string;

                    /**
                     * Creates a new Totals instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Totals instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape): ledgerline.client.v1.ScanAccountsRequest.Totals & ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties): ledgerline.client.v1.ScanAccountsRequest.Totals;

                    /**
                     * Encodes the specified Totals message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsRequest.Totals.verify|verify} messages.
                     * @param message Totals message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Totals message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsRequest.Totals & ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape} Totals
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsRequest.Totals & ledgerline.client.v1.ScanAccountsRequest.Totals.$Shape;
                }

                namespace Totals {

                    /** Properties of a Totals. */
                    interface $Properties {

                        /** Totals prefix */
                        prefix?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Totals. */
                    type $Shape = ledgerline.client.v1.ScanAccountsRequest.Totals.$Properties;
                }
            }

            /**
             * Properties of a ScanAccountsMessage.
             * @deprecated Use ledgerline.client.v1.ScanAccountsMessage.$Properties instead.
             */
            interface IScanAccountsMessage extends ledgerline.client.v1.ScanAccountsMessage.$Properties {
            }

            /** Represents a ScanAccountsMessage. */
            class ScanAccountsMessage {

                /**
                 * Constructs a new ScanAccountsMessage.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ScanAccountsMessage.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ScanAccountsMessage hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ScanAccountsMessage part. */
                part: (ledgerline.client.v1.ScanAccountsMessage.Part|null);

                /** ScanAccountsMessage refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** ScanAccountsMessage content. */
                content?: ("part"|"refusal");

                /**
                 * Creates a new ScanAccountsMessage instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ScanAccountsMessage instance
                 */
                static create(properties: ledgerline.client.v1.ScanAccountsMessage.$Shape): ledgerline.client.v1.ScanAccountsMessage & ledgerline.client.v1.ScanAccountsMessage.$Shape;
                static create(properties?: ledgerline.client.v1.ScanAccountsMessage.$Properties): ledgerline.client.v1.ScanAccountsMessage;

                /**
                 * Encodes the specified ScanAccountsMessage message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsMessage.verify|verify} messages.
                 * @param message ScanAccountsMessage message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ScanAccountsMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ScanAccountsMessage message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ScanAccountsMessage & ledgerline.client.v1.ScanAccountsMessage.$Shape} ScanAccountsMessage
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsMessage & ledgerline.client.v1.ScanAccountsMessage.$Shape;
            }

            namespace ScanAccountsMessage {

                /** Properties of a ScanAccountsMessage. */
                interface $Properties {

                    /** ScanAccountsMessage hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ScanAccountsMessage part */
                    part?: (ledgerline.client.v1.ScanAccountsMessage.Part.$Properties|null);

                    /** ScanAccountsMessage refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** ScanAccountsMessage content */
                    content?: ("part"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ScanAccountsMessage. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  part?: ledgerline.client.v1.ScanAccountsMessage.Part.$Shape|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ content?: undefined; part?: null; refusal?: null }|{ content?: "part"; part: ledgerline.client.v1.ScanAccountsMessage.Part.$Shape; refusal?: null }|{ content?: "refusal"; part?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );

                /**
                 * Properties of a Part.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsMessage.Part.$Properties instead.
                 */
                interface IPart extends ledgerline.client.v1.ScanAccountsMessage.Part.$Properties {
                }

                /** Represents a Part. */
                class Part {

                    /**
                     * Constructs a new Part.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsMessage.Part.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Part offset. */
                    offset: number;

                    /** Part accounts. */
                    accounts: ledgerline.client.v1.AccountState[];

                    /** Part holds. */
                    holds: ledgerline.client.v1.ScanAccountsMessage.Hold[];

                    /** Part totals. */
                    totals: ledgerline.client.v1.ScanAccountsMessage.Total[];

                    /** Part isLast. */
                    isLast: boolean;

                    /** Part children. */
                    children: ledgerline.client.v1.ScanAccountsMessage.Child[];

                    /** Part final. */
                    final: boolean;

                    /**
                     * Creates a new Part instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Part instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsMessage.Part.$Shape): ledgerline.client.v1.ScanAccountsMessage.Part & ledgerline.client.v1.ScanAccountsMessage.Part.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsMessage.Part.$Properties): ledgerline.client.v1.ScanAccountsMessage.Part;

                    /**
                     * Encodes the specified Part message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsMessage.Part.verify|verify} messages.
                     * @param message Part message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsMessage.Part.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Part message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsMessage.Part & ledgerline.client.v1.ScanAccountsMessage.Part.$Shape} Part
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsMessage.Part & ledgerline.client.v1.ScanAccountsMessage.Part.$Shape;
                }

                namespace Part {

                    /** Properties of a Part. */
                    interface $Properties {

                        /** Part offset */
                        offset?: number;

                        /** Part accounts */
                        accounts?: ledgerline.client.v1.AccountState.$Properties[];

                        /** Part holds */
                        holds?: ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties[];

                        /** Part totals */
                        totals?: ledgerline.client.v1.ScanAccountsMessage.Total.$Properties[];

                        /** Part isLast */
                        isLast?: boolean;

                        /** Part children */
                        children?: ledgerline.client.v1.ScanAccountsMessage.Child.$Properties[];

                        /** Part final */
                        final?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Part. */
                    type $Shape = ledgerline.client.v1.ScanAccountsMessage.Part.$Properties;
                }

                /**
                 * Properties of a Child.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsMessage.Child.$Properties instead.
                 */
                interface IChild extends ledgerline.client.v1.ScanAccountsMessage.Child.$Properties {
                }

                /** Represents a Child. */
                class Child {

                    /**
                     * Constructs a new Child.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsMessage.Child.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Child name. */
                    name: string;

                    /** Child isGroup. */
                    isGroup: boolean;

                    /** Child accounts. */
                    accounts: number;

                    /** Child totals. */
                    totals: ledgerline.client.v1.ScanAccountsMessage.Total[];

                    /**
                     * Creates a new Child instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Child instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsMessage.Child.$Shape): ledgerline.client.v1.ScanAccountsMessage.Child & ledgerline.client.v1.ScanAccountsMessage.Child.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsMessage.Child.$Properties): ledgerline.client.v1.ScanAccountsMessage.Child;

                    /**
                     * Encodes the specified Child message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsMessage.Child.verify|verify} messages.
                     * @param message Child message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsMessage.Child.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Child message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsMessage.Child & ledgerline.client.v1.ScanAccountsMessage.Child.$Shape} Child
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsMessage.Child & ledgerline.client.v1.ScanAccountsMessage.Child.$Shape;
                }

                namespace Child {

                    /** Properties of a Child. */
                    interface $Properties {

                        /** Child name */
                        name?: string;

                        /** Child isGroup */
                        isGroup?: boolean;

                        /** Child accounts */
                        accounts?: number;

                        /** Child totals */
                        totals?: ledgerline.client.v1.ScanAccountsMessage.Total.$Properties[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Child. */
                    type $Shape = ledgerline.client.v1.ScanAccountsMessage.Child.$Properties;
                }

                /**
                 * Properties of a Hold.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties instead.
                 */
                interface IHold extends ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties {
                }

                /** Represents a Hold. */
                class Hold {

                    /**
                     * Constructs a new Hold.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Hold id. */
                    id: string;

                    /** Hold from. */
                    from: string;

                    /** Hold to. */
                    to: string;

                    /** Hold amount. */
                    amount: string;

                    /** Hold expiresAt. */
                    expiresAt: (number|null);

                    /** Hold placedAt. */
                    placedAt: number;

                    /**
                     * Creates a new Hold instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Hold instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsMessage.Hold.$Shape): ledgerline.client.v1.ScanAccountsMessage.Hold & ledgerline.client.v1.ScanAccountsMessage.Hold.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties): ledgerline.client.v1.ScanAccountsMessage.Hold;

                    /**
                     * Encodes the specified Hold message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsMessage.Hold.verify|verify} messages.
                     * @param message Hold message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Hold message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsMessage.Hold & ledgerline.client.v1.ScanAccountsMessage.Hold.$Shape} Hold
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsMessage.Hold & ledgerline.client.v1.ScanAccountsMessage.Hold.$Shape;
                }

                namespace Hold {

                    /** Properties of a Hold. */
                    interface $Properties {

                        /** Hold id */
                        id?: string;

                        /** Hold from */
                        from?: string;

                        /** Hold to */
                        to?: string;

                        /** Hold amount */
                        amount?: string;

                        /** Hold expiresAt */
                        expiresAt?: (number|null);

                        /** Hold placedAt */
                        placedAt?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Hold. */
                    type $Shape = ledgerline.client.v1.ScanAccountsMessage.Hold.$Properties;
                }

                /**
                 * Properties of a Total.
                 * @deprecated Use ledgerline.client.v1.ScanAccountsMessage.Total.$Properties instead.
                 */
                interface ITotal extends ledgerline.client.v1.ScanAccountsMessage.Total.$Properties {
                }

                /** Represents a Total. */
                class Total {

                    /**
                     * Constructs a new Total.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ScanAccountsMessage.Total.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Total asset. */
                    asset: string;

                    /** Total debits. */
                    debits: string;

                    /** Total credits. */
                    credits: string;

                    /**
                     * Creates a new Total instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Total instance
                     */
                    static create(properties: ledgerline.client.v1.ScanAccountsMessage.Total.$Shape): ledgerline.client.v1.ScanAccountsMessage.Total & ledgerline.client.v1.ScanAccountsMessage.Total.$Shape;
                    static create(properties?: ledgerline.client.v1.ScanAccountsMessage.Total.$Properties): ledgerline.client.v1.ScanAccountsMessage.Total;

                    /**
                     * Encodes the specified Total message. Does not implicitly {@link ledgerline.client.v1.ScanAccountsMessage.Total.verify|verify} messages.
                     * @param message Total message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ScanAccountsMessage.Total.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Total message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ScanAccountsMessage.Total & ledgerline.client.v1.ScanAccountsMessage.Total.$Shape} Total
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ScanAccountsMessage.Total & ledgerline.client.v1.ScanAccountsMessage.Total.$Shape;
                }

                namespace Total {

                    /** Properties of a Total. */
                    interface $Properties {

                        /** Total asset */
                        asset?: string;

                        /** Total debits */
                        debits?: string;

                        /** Total credits */
                        credits?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Total. */
                    type $Shape = ledgerline.client.v1.ScanAccountsMessage.Total.$Properties;
                }
            }

            /**
             * Properties of a TakeSnapshotRequest.
             * @deprecated Use ledgerline.client.v1.TakeSnapshotRequest.$Properties instead.
             */
            interface ITakeSnapshotRequest extends ledgerline.client.v1.TakeSnapshotRequest.$Properties {
            }

            /** Represents a TakeSnapshotRequest. */
            class TakeSnapshotRequest {

                /**
                 * Constructs a new TakeSnapshotRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TakeSnapshotRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TakeSnapshotRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** TakeSnapshotRequest partition. */
                partition: number;

                /**
                 * Creates a new TakeSnapshotRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TakeSnapshotRequest instance
                 */
                static create(properties: ledgerline.client.v1.TakeSnapshotRequest.$Shape): ledgerline.client.v1.TakeSnapshotRequest & ledgerline.client.v1.TakeSnapshotRequest.$Shape;
                static create(properties?: ledgerline.client.v1.TakeSnapshotRequest.$Properties): ledgerline.client.v1.TakeSnapshotRequest;

                /**
                 * Encodes the specified TakeSnapshotRequest message. Does not implicitly {@link ledgerline.client.v1.TakeSnapshotRequest.verify|verify} messages.
                 * @param message TakeSnapshotRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TakeSnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TakeSnapshotRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TakeSnapshotRequest & ledgerline.client.v1.TakeSnapshotRequest.$Shape} TakeSnapshotRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TakeSnapshotRequest & ledgerline.client.v1.TakeSnapshotRequest.$Shape;
            }

            namespace TakeSnapshotRequest {

                /** Properties of a TakeSnapshotRequest. */
                interface $Properties {

                    /** TakeSnapshotRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** TakeSnapshotRequest partition */
                    partition?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TakeSnapshotRequest. */
                type $Shape = ledgerline.client.v1.TakeSnapshotRequest.$Properties;
            }

            /**
             * Properties of a TakeSnapshotResponse.
             * @deprecated Use ledgerline.client.v1.TakeSnapshotResponse.$Properties instead.
             */
            interface ITakeSnapshotResponse extends ledgerline.client.v1.TakeSnapshotResponse.$Properties {
            }

            /** Represents a TakeSnapshotResponse. */
            class TakeSnapshotResponse {

                /**
                 * Constructs a new TakeSnapshotResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TakeSnapshotResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TakeSnapshotResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** TakeSnapshotResponse index. */
                index: (number|null);

                /** TakeSnapshotResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** TakeSnapshotResponse answer. */
                answer?: ("index"|"refusal");

                /**
                 * Creates a new TakeSnapshotResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TakeSnapshotResponse instance
                 */
                static create(properties: ledgerline.client.v1.TakeSnapshotResponse.$Shape): ledgerline.client.v1.TakeSnapshotResponse & ledgerline.client.v1.TakeSnapshotResponse.$Shape;
                static create(properties?: ledgerline.client.v1.TakeSnapshotResponse.$Properties): ledgerline.client.v1.TakeSnapshotResponse;

                /**
                 * Encodes the specified TakeSnapshotResponse message. Does not implicitly {@link ledgerline.client.v1.TakeSnapshotResponse.verify|verify} messages.
                 * @param message TakeSnapshotResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TakeSnapshotResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TakeSnapshotResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TakeSnapshotResponse & ledgerline.client.v1.TakeSnapshotResponse.$Shape} TakeSnapshotResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TakeSnapshotResponse & ledgerline.client.v1.TakeSnapshotResponse.$Shape;
            }

            namespace TakeSnapshotResponse {

                /** Properties of a TakeSnapshotResponse. */
                interface $Properties {

                    /** TakeSnapshotResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** TakeSnapshotResponse index */
                    index?: (number|null);

                    /** TakeSnapshotResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** TakeSnapshotResponse answer */
                    answer?: ("index"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a TakeSnapshotResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  index?: number|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; index?: null; refusal?: null }|{ answer?: "index"; index: number; refusal?: null }|{ answer?: "refusal"; index?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );
            }

            /**
             * Properties of a TransferLeadershipRequest.
             * @deprecated Use ledgerline.client.v1.TransferLeadershipRequest.$Properties instead.
             */
            interface ITransferLeadershipRequest extends ledgerline.client.v1.TransferLeadershipRequest.$Properties {
            }

            /** Represents a TransferLeadershipRequest. */
            class TransferLeadershipRequest {

                /**
                 * Constructs a new TransferLeadershipRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TransferLeadershipRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TransferLeadershipRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** TransferLeadershipRequest partition. */
                partition: number;

                /** TransferLeadershipRequest to. */
                to: string;

                /**
                 * Creates a new TransferLeadershipRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TransferLeadershipRequest instance
                 */
                static create(properties: ledgerline.client.v1.TransferLeadershipRequest.$Shape): ledgerline.client.v1.TransferLeadershipRequest & ledgerline.client.v1.TransferLeadershipRequest.$Shape;
                static create(properties?: ledgerline.client.v1.TransferLeadershipRequest.$Properties): ledgerline.client.v1.TransferLeadershipRequest;

                /**
                 * Encodes the specified TransferLeadershipRequest message. Does not implicitly {@link ledgerline.client.v1.TransferLeadershipRequest.verify|verify} messages.
                 * @param message TransferLeadershipRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TransferLeadershipRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TransferLeadershipRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TransferLeadershipRequest & ledgerline.client.v1.TransferLeadershipRequest.$Shape} TransferLeadershipRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TransferLeadershipRequest & ledgerline.client.v1.TransferLeadershipRequest.$Shape;
            }

            namespace TransferLeadershipRequest {

                /** Properties of a TransferLeadershipRequest. */
                interface $Properties {

                    /** TransferLeadershipRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** TransferLeadershipRequest partition */
                    partition?: number;

                    /** TransferLeadershipRequest to */
                    to?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a TransferLeadershipRequest. */
                type $Shape = ledgerline.client.v1.TransferLeadershipRequest.$Properties;
            }

            /**
             * Properties of a TransferLeadershipResponse.
             * @deprecated Use ledgerline.client.v1.TransferLeadershipResponse.$Properties instead.
             */
            interface ITransferLeadershipResponse extends ledgerline.client.v1.TransferLeadershipResponse.$Properties {
            }

            /** Represents a TransferLeadershipResponse. */
            class TransferLeadershipResponse {

                /**
                 * Constructs a new TransferLeadershipResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.TransferLeadershipResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** TransferLeadershipResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** TransferLeadershipResponse transferred. */
                transferred: (ledgerline.client.v1.TransferLeadershipResponse.Transferred|null);

                /** TransferLeadershipResponse notTakenBy. */
                notTakenBy: (string|null);

                /** TransferLeadershipResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** TransferLeadershipResponse answer. */
                answer?: ("transferred"|"notTakenBy"|"refusal");

                /**
                 * Creates a new TransferLeadershipResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns TransferLeadershipResponse instance
                 */
                static create(properties: ledgerline.client.v1.TransferLeadershipResponse.$Shape): ledgerline.client.v1.TransferLeadershipResponse & ledgerline.client.v1.TransferLeadershipResponse.$Shape;
                static create(properties?: ledgerline.client.v1.TransferLeadershipResponse.$Properties): ledgerline.client.v1.TransferLeadershipResponse;

                /**
                 * Encodes the specified TransferLeadershipResponse message. Does not implicitly {@link ledgerline.client.v1.TransferLeadershipResponse.verify|verify} messages.
                 * @param message TransferLeadershipResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.TransferLeadershipResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a TransferLeadershipResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.TransferLeadershipResponse & ledgerline.client.v1.TransferLeadershipResponse.$Shape} TransferLeadershipResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TransferLeadershipResponse & ledgerline.client.v1.TransferLeadershipResponse.$Shape;
            }

            namespace TransferLeadershipResponse {

                /** Properties of a TransferLeadershipResponse. */
                interface $Properties {

                    /** TransferLeadershipResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** TransferLeadershipResponse transferred */
                    transferred?: (ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties|null);

                    /** TransferLeadershipResponse notTakenBy */
                    notTakenBy?: (string|null);

                    /** TransferLeadershipResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** TransferLeadershipResponse answer */
                    answer?: ("transferred"|"notTakenBy"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a TransferLeadershipResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  transferred?: ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Shape|null;
                  notTakenBy?: string|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; transferred?: null; notTakenBy?: null; refusal?: null }|{ answer?: "transferred"; transferred: ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Shape; notTakenBy?: null; refusal?: null }|{ answer?: "notTakenBy"; transferred?: null; notTakenBy: string; refusal?: null }|{ answer?: "refusal"; transferred?: null; notTakenBy?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );

                /**
                 * Properties of a Transferred.
                 * @deprecated Use ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties instead.
                 */
                interface ITransferred extends ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties {
                }

                /** Represents a Transferred. */
                class Transferred {

                    /**
                     * Constructs a new Transferred.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Transferred leader. */
                    leader: string;

                    /** Transferred changed. */
                    changed: boolean;

                    /**
                     * Creates a new Transferred instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Transferred instance
                     */
                    static create(properties: ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Shape): ledgerline.client.v1.TransferLeadershipResponse.Transferred & ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Shape;
                    static create(properties?: ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties): ledgerline.client.v1.TransferLeadershipResponse.Transferred;

                    /**
                     * Encodes the specified Transferred message. Does not implicitly {@link ledgerline.client.v1.TransferLeadershipResponse.Transferred.verify|verify} messages.
                     * @param message Transferred message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Transferred message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.TransferLeadershipResponse.Transferred & ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Shape} Transferred
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.TransferLeadershipResponse.Transferred & ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Shape;
                }

                namespace Transferred {

                    /** Properties of a Transferred. */
                    interface $Properties {

                        /** Transferred leader */
                        leader?: string;

                        /** Transferred changed */
                        changed?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Transferred. */
                    type $Shape = ledgerline.client.v1.TransferLeadershipResponse.Transferred.$Properties;
                }
            }

            /**
             * Properties of a ChangeMembersRequest.
             * @deprecated Use ledgerline.client.v1.ChangeMembersRequest.$Properties instead.
             */
            interface IChangeMembersRequest extends ledgerline.client.v1.ChangeMembersRequest.$Properties {
            }

            /** Represents a ChangeMembersRequest. */
            class ChangeMembersRequest {

                /**
                 * Constructs a new ChangeMembersRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ChangeMembersRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ChangeMembersRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ChangeMembersRequest add. */
                add: (ledgerline.client.v1.ChangeMembersRequest.NewMember|null);

                /** ChangeMembersRequest promote. */
                promote: (string|null);

                /** ChangeMembersRequest remove. */
                remove: (ledgerline.client.v1.ChangeMembersRequest.Remove|null);

                /** ChangeMembersRequest replace. */
                replace: (ledgerline.client.v1.ChangeMembersRequest.Replace|null);

                /** ChangeMembersRequest update. */
                update: (ledgerline.client.v1.ChangeMembersRequest.NewMember|null);

                /** ChangeMembersRequest change. */
                change?: ("add"|"promote"|"remove"|"replace"|"update");

                /**
                 * Creates a new ChangeMembersRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ChangeMembersRequest instance
                 */
                static create(properties: ledgerline.client.v1.ChangeMembersRequest.$Shape): ledgerline.client.v1.ChangeMembersRequest & ledgerline.client.v1.ChangeMembersRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ChangeMembersRequest.$Properties): ledgerline.client.v1.ChangeMembersRequest;

                /**
                 * Encodes the specified ChangeMembersRequest message. Does not implicitly {@link ledgerline.client.v1.ChangeMembersRequest.verify|verify} messages.
                 * @param message ChangeMembersRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ChangeMembersRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ChangeMembersRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ChangeMembersRequest & ledgerline.client.v1.ChangeMembersRequest.$Shape} ChangeMembersRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ChangeMembersRequest & ledgerline.client.v1.ChangeMembersRequest.$Shape;
            }

            namespace ChangeMembersRequest {

                /** Properties of a ChangeMembersRequest. */
                interface $Properties {

                    /** ChangeMembersRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ChangeMembersRequest add */
                    add?: (ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties|null);

                    /** ChangeMembersRequest promote */
                    promote?: (string|null);

                    /** ChangeMembersRequest remove */
                    remove?: (ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties|null);

                    /** ChangeMembersRequest replace */
                    replace?: (ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties|null);

                    /** ChangeMembersRequest update */
                    update?: (ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties|null);

                    /** ChangeMembersRequest change */
                    change?: ("add"|"promote"|"remove"|"replace"|"update");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ChangeMembersRequest. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ClientHello.$Shape;
                  add?: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape|null;
                  promote?: string|null;
                  remove?: ledgerline.client.v1.ChangeMembersRequest.Remove.$Shape|null;
                  replace?: ledgerline.client.v1.ChangeMembersRequest.Replace.$Shape|null;
                  update?: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ change?: undefined; add?: null; promote?: null; remove?: null; replace?: null; update?: null }|{ change?: "add"; add: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape; promote?: null; remove?: null; replace?: null; update?: null }|{ change?: "promote"; add?: null; promote: string; remove?: null; replace?: null; update?: null }|{ change?: "remove"; add?: null; promote?: null; remove: ledgerline.client.v1.ChangeMembersRequest.Remove.$Shape; replace?: null; update?: null }|{ change?: "replace"; add?: null; promote?: null; remove?: null; replace: ledgerline.client.v1.ChangeMembersRequest.Replace.$Shape; update?: null }|{ change?: "update"; add?: null; promote?: null; remove?: null; replace?: null; update: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape })
                );

                /**
                 * Properties of a NewMember.
                 * @deprecated Use ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties instead.
                 */
                interface INewMember extends ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties {
                }

                /** Represents a NewMember. */
                class NewMember {

                    /**
                     * Constructs a new NewMember.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** NewMember id. */
                    id: string;

                    /** NewMember peerAddress. */
                    peerAddress: string;

                    /** NewMember clientAddress. */
                    clientAddress: string;

                    /**
                     * Creates a new NewMember instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns NewMember instance
                     */
                    static create(properties: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape): ledgerline.client.v1.ChangeMembersRequest.NewMember & ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape;
                    static create(properties?: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties): ledgerline.client.v1.ChangeMembersRequest.NewMember;

                    /**
                     * Encodes the specified NewMember message. Does not implicitly {@link ledgerline.client.v1.ChangeMembersRequest.NewMember.verify|verify} messages.
                     * @param message NewMember message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a NewMember message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ChangeMembersRequest.NewMember & ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape} NewMember
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ChangeMembersRequest.NewMember & ledgerline.client.v1.ChangeMembersRequest.NewMember.$Shape;
                }

                namespace NewMember {

                    /** Properties of a NewMember. */
                    interface $Properties {

                        /** NewMember id */
                        id?: string;

                        /** NewMember peerAddress */
                        peerAddress?: string;

                        /** NewMember clientAddress */
                        clientAddress?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a NewMember. */
                    type $Shape = ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties;
                }

                /**
                 * Properties of a Remove.
                 * @deprecated Use ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties instead.
                 */
                interface IRemove extends ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties {
                }

                /** Represents a Remove. */
                class Remove {

                    /**
                     * Constructs a new Remove.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Remove id. */
                    id: string;

                    /** Remove force. */
                    force: boolean;

                    /**
                     * Creates a new Remove instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Remove instance
                     */
                    static create(properties: ledgerline.client.v1.ChangeMembersRequest.Remove.$Shape): ledgerline.client.v1.ChangeMembersRequest.Remove & ledgerline.client.v1.ChangeMembersRequest.Remove.$Shape;
                    static create(properties?: ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties): ledgerline.client.v1.ChangeMembersRequest.Remove;

                    /**
                     * Encodes the specified Remove message. Does not implicitly {@link ledgerline.client.v1.ChangeMembersRequest.Remove.verify|verify} messages.
                     * @param message Remove message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Remove message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ChangeMembersRequest.Remove & ledgerline.client.v1.ChangeMembersRequest.Remove.$Shape} Remove
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ChangeMembersRequest.Remove & ledgerline.client.v1.ChangeMembersRequest.Remove.$Shape;
                }

                namespace Remove {

                    /** Properties of a Remove. */
                    interface $Properties {

                        /** Remove id */
                        id?: string;

                        /** Remove force */
                        force?: boolean;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Remove. */
                    type $Shape = ledgerline.client.v1.ChangeMembersRequest.Remove.$Properties;
                }

                /**
                 * Properties of a Replace.
                 * @deprecated Use ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties instead.
                 */
                interface IReplace extends ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties {
                }

                /** Represents a Replace. */
                class Replace {

                    /**
                     * Constructs a new Replace.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Replace id. */
                    id: string;

                    /** Replace by. */
                    by: ledgerline.client.v1.ChangeMembersRequest.NewMember;

                    /**
                     * Creates a new Replace instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Replace instance
                     */
                    static create(properties: ledgerline.client.v1.ChangeMembersRequest.Replace.$Shape): ledgerline.client.v1.ChangeMembersRequest.Replace & ledgerline.client.v1.ChangeMembersRequest.Replace.$Shape;
                    static create(properties?: ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties): ledgerline.client.v1.ChangeMembersRequest.Replace;

                    /**
                     * Encodes the specified Replace message. Does not implicitly {@link ledgerline.client.v1.ChangeMembersRequest.Replace.verify|verify} messages.
                     * @param message Replace message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Replace message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ChangeMembersRequest.Replace & ledgerline.client.v1.ChangeMembersRequest.Replace.$Shape} Replace
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ChangeMembersRequest.Replace & ledgerline.client.v1.ChangeMembersRequest.Replace.$Shape;
                }

                namespace Replace {

                    /** Properties of a Replace. */
                    interface $Properties {

                        /** Replace id */
                        id?: string;

                        /** Replace by */
                        by?: ledgerline.client.v1.ChangeMembersRequest.NewMember.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Replace. */
                    type $Shape = ledgerline.client.v1.ChangeMembersRequest.Replace.$Properties;
                }
            }

            /** MembersRefusalCode enum. */
            enum MembersRefusalCode {

                /** MEMBERS_REFUSAL_CODE_UNSPECIFIED value */
                MEMBERS_REFUSAL_CODE_UNSPECIFIED = 0,

                /** MEMBERS_REFUSAL_CODE_CHANGE_UNDER_WAY value */
                MEMBERS_REFUSAL_CODE_CHANGE_UNDER_WAY = 1,

                /** MEMBERS_REFUSAL_CODE_NO_QUORUM value */
                MEMBERS_REFUSAL_CODE_NO_QUORUM = 2,

                /** MEMBERS_REFUSAL_CODE_UNKNOWN_MEMBER value */
                MEMBERS_REFUSAL_CODE_UNKNOWN_MEMBER = 3,

                /** MEMBERS_REFUSAL_CODE_ALREADY_A_MEMBER value */
                MEMBERS_REFUSAL_CODE_ALREADY_A_MEMBER = 4,

                /** MEMBERS_REFUSAL_CODE_ID_USED value */
                MEMBERS_REFUSAL_CODE_ID_USED = 5,

                /** MEMBERS_REFUSAL_CODE_LAST_VOTER value */
                MEMBERS_REFUSAL_CODE_LAST_VOTER = 6,

                /** MEMBERS_REFUSAL_CODE_TOO_MANY_MEMBERS value */
                MEMBERS_REFUSAL_CODE_TOO_MANY_MEMBERS = 7,

                /** MEMBERS_REFUSAL_CODE_UNREACHABLE value */
                MEMBERS_REFUSAL_CODE_UNREACHABLE = 8,

                /** MEMBERS_REFUSAL_CODE_ALREADY_FORMED value */
                MEMBERS_REFUSAL_CODE_ALREADY_FORMED = 9
            }

            /**
             * Properties of a MembersRefusal.
             * @deprecated Use ledgerline.client.v1.MembersRefusal.$Properties instead.
             */
            interface IMembersRefusal extends ledgerline.client.v1.MembersRefusal.$Properties {
            }

            /** Represents a MembersRefusal. */
            class MembersRefusal {

                /**
                 * Constructs a new MembersRefusal.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.MembersRefusal.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** MembersRefusal code. */
                code: ledgerline.client.v1.MembersRefusalCode;

                /** MembersRefusal detail. */
                detail: string;

                /**
                 * Creates a new MembersRefusal instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns MembersRefusal instance
                 */
                static create(properties: ledgerline.client.v1.MembersRefusal.$Shape): ledgerline.client.v1.MembersRefusal & ledgerline.client.v1.MembersRefusal.$Shape;
                static create(properties?: ledgerline.client.v1.MembersRefusal.$Properties): ledgerline.client.v1.MembersRefusal;

                /**
                 * Encodes the specified MembersRefusal message. Does not implicitly {@link ledgerline.client.v1.MembersRefusal.verify|verify} messages.
                 * @param message MembersRefusal message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.MembersRefusal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a MembersRefusal message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.MembersRefusal & ledgerline.client.v1.MembersRefusal.$Shape} MembersRefusal
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.MembersRefusal & ledgerline.client.v1.MembersRefusal.$Shape;
            }

            namespace MembersRefusal {

                /** Properties of a MembersRefusal. */
                interface $Properties {

                    /** MembersRefusal code */
                    code?: ledgerline.client.v1.MembersRefusalCode;

                    /** MembersRefusal detail */
                    detail?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a MembersRefusal. */
                type $Shape = ledgerline.client.v1.MembersRefusal.$Properties;
            }

            /**
             * Properties of a ChangeMembersResponse.
             * @deprecated Use ledgerline.client.v1.ChangeMembersResponse.$Properties instead.
             */
            interface IChangeMembersResponse extends ledgerline.client.v1.ChangeMembersResponse.$Properties {
            }

            /** Represents a ChangeMembersResponse. */
            class ChangeMembersResponse {

                /**
                 * Constructs a new ChangeMembersResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ChangeMembersResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ChangeMembersResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ChangeMembersResponse changed. */
                changed: (ledgerline.client.v1.ChangeMembersResponse.Changed|null);

                /** ChangeMembersResponse membersRefusal. */
                membersRefusal: (ledgerline.client.v1.MembersRefusal|null);

                /** ChangeMembersResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** ChangeMembersResponse answer. */
                answer?: ("changed"|"membersRefusal"|"refusal");

                /**
                 * Creates a new ChangeMembersResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ChangeMembersResponse instance
                 */
                static create(properties: ledgerline.client.v1.ChangeMembersResponse.$Shape): ledgerline.client.v1.ChangeMembersResponse & ledgerline.client.v1.ChangeMembersResponse.$Shape;
                static create(properties?: ledgerline.client.v1.ChangeMembersResponse.$Properties): ledgerline.client.v1.ChangeMembersResponse;

                /**
                 * Encodes the specified ChangeMembersResponse message. Does not implicitly {@link ledgerline.client.v1.ChangeMembersResponse.verify|verify} messages.
                 * @param message ChangeMembersResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ChangeMembersResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ChangeMembersResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ChangeMembersResponse & ledgerline.client.v1.ChangeMembersResponse.$Shape} ChangeMembersResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ChangeMembersResponse & ledgerline.client.v1.ChangeMembersResponse.$Shape;
            }

            namespace ChangeMembersResponse {

                /** Properties of a ChangeMembersResponse. */
                interface $Properties {

                    /** ChangeMembersResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ChangeMembersResponse changed */
                    changed?: (ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties|null);

                    /** ChangeMembersResponse membersRefusal */
                    membersRefusal?: (ledgerline.client.v1.MembersRefusal.$Properties|null);

                    /** ChangeMembersResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** ChangeMembersResponse answer */
                    answer?: ("changed"|"membersRefusal"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ChangeMembersResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  changed?: ledgerline.client.v1.ChangeMembersResponse.Changed.$Shape|null;
                  membersRefusal?: ledgerline.client.v1.MembersRefusal.$Shape|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; changed?: null; membersRefusal?: null; refusal?: null }|{ answer?: "changed"; changed: ledgerline.client.v1.ChangeMembersResponse.Changed.$Shape; membersRefusal?: null; refusal?: null }|{ answer?: "membersRefusal"; changed?: null; membersRefusal: ledgerline.client.v1.MembersRefusal.$Shape; refusal?: null }|{ answer?: "refusal"; changed?: null; membersRefusal?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );

                /**
                 * Properties of a Changed.
                 * @deprecated Use ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties instead.
                 */
                interface IChanged extends ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties {
                }

                /** Represents a Changed. */
                class Changed {

                    /**
                     * Constructs a new Changed.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Changed changed. */
                    changed: boolean;

                    /** Changed intended. */
                    intended: ledgerline.client.v1.IntendedSet;

                    /**
                     * Creates a new Changed instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Changed instance
                     */
                    static create(properties: ledgerline.client.v1.ChangeMembersResponse.Changed.$Shape): ledgerline.client.v1.ChangeMembersResponse.Changed & ledgerline.client.v1.ChangeMembersResponse.Changed.$Shape;
                    static create(properties?: ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties): ledgerline.client.v1.ChangeMembersResponse.Changed;

                    /**
                     * Encodes the specified Changed message. Does not implicitly {@link ledgerline.client.v1.ChangeMembersResponse.Changed.verify|verify} messages.
                     * @param message Changed message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Changed message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.ChangeMembersResponse.Changed & ledgerline.client.v1.ChangeMembersResponse.Changed.$Shape} Changed
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ChangeMembersResponse.Changed & ledgerline.client.v1.ChangeMembersResponse.Changed.$Shape;
                }

                namespace Changed {

                    /** Properties of a Changed. */
                    interface $Properties {

                        /** Changed changed */
                        changed?: boolean;

                        /** Changed intended */
                        intended?: ledgerline.client.v1.IntendedSet.$Properties;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Changed. */
                    type $Shape = ledgerline.client.v1.ChangeMembersResponse.Changed.$Properties;
                }
            }

            /**
             * Properties of a FinalizeUpgradeRequest.
             * @deprecated Use ledgerline.client.v1.FinalizeUpgradeRequest.$Properties instead.
             */
            interface IFinalizeUpgradeRequest extends ledgerline.client.v1.FinalizeUpgradeRequest.$Properties {
            }

            /** Represents a FinalizeUpgradeRequest. */
            class FinalizeUpgradeRequest {

                /**
                 * Constructs a new FinalizeUpgradeRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.FinalizeUpgradeRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** FinalizeUpgradeRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** FinalizeUpgradeRequest format. */
                format: number;

                /**
                 * Creates a new FinalizeUpgradeRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns FinalizeUpgradeRequest instance
                 */
                static create(properties: ledgerline.client.v1.FinalizeUpgradeRequest.$Shape): ledgerline.client.v1.FinalizeUpgradeRequest & ledgerline.client.v1.FinalizeUpgradeRequest.$Shape;
                static create(properties?: ledgerline.client.v1.FinalizeUpgradeRequest.$Properties): ledgerline.client.v1.FinalizeUpgradeRequest;

                /**
                 * Encodes the specified FinalizeUpgradeRequest message. Does not implicitly {@link ledgerline.client.v1.FinalizeUpgradeRequest.verify|verify} messages.
                 * @param message FinalizeUpgradeRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.FinalizeUpgradeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a FinalizeUpgradeRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.FinalizeUpgradeRequest & ledgerline.client.v1.FinalizeUpgradeRequest.$Shape} FinalizeUpgradeRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.FinalizeUpgradeRequest & ledgerline.client.v1.FinalizeUpgradeRequest.$Shape;
            }

            namespace FinalizeUpgradeRequest {

                /** Properties of a FinalizeUpgradeRequest. */
                interface $Properties {

                    /** FinalizeUpgradeRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** FinalizeUpgradeRequest format */
                    format?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a FinalizeUpgradeRequest. */
                type $Shape = ledgerline.client.v1.FinalizeUpgradeRequest.$Properties;
            }

            /**
             * Properties of a FinalizeUpgradeResponse.
             * @deprecated Use ledgerline.client.v1.FinalizeUpgradeResponse.$Properties instead.
             */
            interface IFinalizeUpgradeResponse extends ledgerline.client.v1.FinalizeUpgradeResponse.$Properties {
            }

            /** Represents a FinalizeUpgradeResponse. */
            class FinalizeUpgradeResponse {

                /**
                 * Constructs a new FinalizeUpgradeResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.FinalizeUpgradeResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** FinalizeUpgradeResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** FinalizeUpgradeResponse finalized. */
                finalized: (ledgerline.client.v1.FinalizeUpgradeResponse.Finalized|null);

                /** FinalizeUpgradeResponse blocked. */
                blocked: (ledgerline.client.v1.FinalizeUpgradeResponse.Blocked|null);

                /** FinalizeUpgradeResponse refusal. */
                refusal: (ledgerline.client.v1.Refusal|null);

                /** FinalizeUpgradeResponse answer. */
                answer?: ("finalized"|"blocked"|"refusal");

                /**
                 * Creates a new FinalizeUpgradeResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns FinalizeUpgradeResponse instance
                 */
                static create(properties: ledgerline.client.v1.FinalizeUpgradeResponse.$Shape): ledgerline.client.v1.FinalizeUpgradeResponse & ledgerline.client.v1.FinalizeUpgradeResponse.$Shape;
                static create(properties?: ledgerline.client.v1.FinalizeUpgradeResponse.$Properties): ledgerline.client.v1.FinalizeUpgradeResponse;

                /**
                 * Encodes the specified FinalizeUpgradeResponse message. Does not implicitly {@link ledgerline.client.v1.FinalizeUpgradeResponse.verify|verify} messages.
                 * @param message FinalizeUpgradeResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.FinalizeUpgradeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a FinalizeUpgradeResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.FinalizeUpgradeResponse & ledgerline.client.v1.FinalizeUpgradeResponse.$Shape} FinalizeUpgradeResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.FinalizeUpgradeResponse & ledgerline.client.v1.FinalizeUpgradeResponse.$Shape;
            }

            namespace FinalizeUpgradeResponse {

                /** Properties of a FinalizeUpgradeResponse. */
                interface $Properties {

                    /** FinalizeUpgradeResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** FinalizeUpgradeResponse finalized */
                    finalized?: (ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties|null);

                    /** FinalizeUpgradeResponse blocked */
                    blocked?: (ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties|null);

                    /** FinalizeUpgradeResponse refusal */
                    refusal?: (ledgerline.client.v1.Refusal.$Properties|null);

                    /** FinalizeUpgradeResponse answer */
                    answer?: ("finalized"|"blocked"|"refusal");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a FinalizeUpgradeResponse. */
                type $Shape = {
                  hello?: ledgerline.client.v1.ServerHello.$Shape;
                  finalized?: ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Shape|null;
                  blocked?: ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Shape|null;
                  refusal?: ledgerline.client.v1.Refusal.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ answer?: undefined; finalized?: null; blocked?: null; refusal?: null }|{ answer?: "finalized"; finalized: ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Shape; blocked?: null; refusal?: null }|{ answer?: "blocked"; finalized?: null; blocked: ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Shape; refusal?: null }|{ answer?: "refusal"; finalized?: null; blocked?: null; refusal: ledgerline.client.v1.Refusal.$Shape })
                );

                /**
                 * Properties of a Finalized.
                 * @deprecated Use ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties instead.
                 */
                interface IFinalized extends ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties {
                }

                /** Represents a Finalized. */
                class Finalized {

                    /**
                     * Constructs a new Finalized.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Finalized changed. */
                    changed: boolean;

                    /** Finalized pending. */
                    pending: string[];

                    /** Finalized format. */
                    format: number;

                    /**
                     * Creates a new Finalized instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Finalized instance
                     */
                    static create(properties: ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Shape): ledgerline.client.v1.FinalizeUpgradeResponse.Finalized & ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Shape;
                    static create(properties?: ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties): ledgerline.client.v1.FinalizeUpgradeResponse.Finalized;

                    /**
                     * Encodes the specified Finalized message. Does not implicitly {@link ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.verify|verify} messages.
                     * @param message Finalized message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Finalized message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.FinalizeUpgradeResponse.Finalized & ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Shape} Finalized
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.FinalizeUpgradeResponse.Finalized & ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Shape;
                }

                namespace Finalized {

                    /** Properties of a Finalized. */
                    interface $Properties {

                        /** Finalized changed */
                        changed?: boolean;

                        /** Finalized pending */
                        pending?: string[];

                        /** Finalized format */
                        format?: number;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Finalized. */
                    type $Shape = ledgerline.client.v1.FinalizeUpgradeResponse.Finalized.$Properties;
                }

                /**
                 * Properties of a Blocked.
                 * @deprecated Use ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties instead.
                 */
                interface IBlocked extends ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties {
                }

                /** Represents a Blocked. */
                class Blocked {

                    /**
                     * Constructs a new Blocked.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Blocked outdated. */
                    outdated: string[];

                    /** Blocked unreachable. */
                    unreachable: string[];

                    /**
                     * Creates a new Blocked instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Blocked instance
                     */
                    static create(properties: ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Shape): ledgerline.client.v1.FinalizeUpgradeResponse.Blocked & ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Shape;
                    static create(properties?: ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties): ledgerline.client.v1.FinalizeUpgradeResponse.Blocked;

                    /**
                     * Encodes the specified Blocked message. Does not implicitly {@link ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.verify|verify} messages.
                     * @param message Blocked message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Blocked message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.FinalizeUpgradeResponse.Blocked & ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Shape} Blocked
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.FinalizeUpgradeResponse.Blocked & ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Shape;
                }

                namespace Blocked {

                    /** Properties of a Blocked. */
                    interface $Properties {

                        /** Blocked outdated */
                        outdated?: string[];

                        /** Blocked unreachable */
                        unreachable?: string[];

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Blocked. */
                    type $Shape = ledgerline.client.v1.FinalizeUpgradeResponse.Blocked.$Properties;
                }
            }

            /**
             * Properties of a Snapshot.
             * @deprecated Use ledgerline.client.v1.Snapshot.$Properties instead.
             */
            interface ISnapshot extends ledgerline.client.v1.Snapshot.$Properties {
            }

            /** Represents a Snapshot. */
            class Snapshot {

                /**
                 * Constructs a new Snapshot.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Snapshot.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Snapshot index. */
                index: number;

                /** Snapshot term. */
                term: number;

                /** Snapshot offset. */
                offset: number;

                /** Snapshot timestamp. */
                timestamp: number;

                /** Snapshot digest. */
                digest: Uint8Array;

                /** Snapshot bytes. */
                bytes: number;

                /** Snapshot stateDigest. */
                stateDigest: Uint8Array;

                /** Snapshot fileDigest. */
                fileDigest: Uint8Array;

                /** Snapshot stateKeys. */
                stateKeys: number;

                /** Snapshot namedKeys. */
                namedKeys: number;

                /**
                 * Creates a new Snapshot instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Snapshot instance
                 */
                static create(properties: ledgerline.client.v1.Snapshot.$Shape): ledgerline.client.v1.Snapshot & ledgerline.client.v1.Snapshot.$Shape;
                static create(properties?: ledgerline.client.v1.Snapshot.$Properties): ledgerline.client.v1.Snapshot;

                /**
                 * Encodes the specified Snapshot message. Does not implicitly {@link ledgerline.client.v1.Snapshot.verify|verify} messages.
                 * @param message Snapshot message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Snapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Snapshot message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Snapshot & ledgerline.client.v1.Snapshot.$Shape} Snapshot
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Snapshot & ledgerline.client.v1.Snapshot.$Shape;
            }

            namespace Snapshot {

                /** Properties of a Snapshot. */
                interface $Properties {

                    /** Snapshot index */
                    index?: number;

                    /** Snapshot term */
                    term?: number;

                    /** Snapshot offset */
                    offset?: number;

                    /** Snapshot timestamp */
                    timestamp?: number;

                    /** Snapshot digest */
                    digest?: Uint8Array;

                    /** Snapshot bytes */
                    bytes?: number;

                    /** Snapshot stateDigest */
                    stateDigest?: Uint8Array;

                    /** Snapshot fileDigest */
                    fileDigest?: Uint8Array;

                    /** Snapshot stateKeys */
                    stateKeys?: number;

                    /** Snapshot namedKeys */
                    namedKeys?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Snapshot. */
                type $Shape = ledgerline.client.v1.Snapshot.$Properties;
            }

            /**
             * Properties of a ListSnapshotsRequest.
             * @deprecated Use ledgerline.client.v1.ListSnapshotsRequest.$Properties instead.
             */
            interface IListSnapshotsRequest extends ledgerline.client.v1.ListSnapshotsRequest.$Properties {
            }

            /** Represents a ListSnapshotsRequest. */
            class ListSnapshotsRequest {

                /**
                 * Constructs a new ListSnapshotsRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ListSnapshotsRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ListSnapshotsRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ListSnapshotsRequest partition. */
                partition: number;

                /**
                 * Creates a new ListSnapshotsRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ListSnapshotsRequest instance
                 */
                static create(properties: ledgerline.client.v1.ListSnapshotsRequest.$Shape): ledgerline.client.v1.ListSnapshotsRequest & ledgerline.client.v1.ListSnapshotsRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ListSnapshotsRequest.$Properties): ledgerline.client.v1.ListSnapshotsRequest;

                /**
                 * Encodes the specified ListSnapshotsRequest message. Does not implicitly {@link ledgerline.client.v1.ListSnapshotsRequest.verify|verify} messages.
                 * @param message ListSnapshotsRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ListSnapshotsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListSnapshotsRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ListSnapshotsRequest & ledgerline.client.v1.ListSnapshotsRequest.$Shape} ListSnapshotsRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ListSnapshotsRequest & ledgerline.client.v1.ListSnapshotsRequest.$Shape;
            }

            namespace ListSnapshotsRequest {

                /** Properties of a ListSnapshotsRequest. */
                interface $Properties {

                    /** ListSnapshotsRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ListSnapshotsRequest partition */
                    partition?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ListSnapshotsRequest. */
                type $Shape = ledgerline.client.v1.ListSnapshotsRequest.$Properties;
            }

            /**
             * Properties of a ListSnapshotsResponse.
             * @deprecated Use ledgerline.client.v1.ListSnapshotsResponse.$Properties instead.
             */
            interface IListSnapshotsResponse extends ledgerline.client.v1.ListSnapshotsResponse.$Properties {
            }

            /** Represents a ListSnapshotsResponse. */
            class ListSnapshotsResponse {

                /**
                 * Constructs a new ListSnapshotsResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ListSnapshotsResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ListSnapshotsResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** ListSnapshotsResponse snapshots. */
                snapshots: ledgerline.client.v1.Snapshot[];

                /**
                 * Creates a new ListSnapshotsResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ListSnapshotsResponse instance
                 */
                static create(properties: ledgerline.client.v1.ListSnapshotsResponse.$Shape): ledgerline.client.v1.ListSnapshotsResponse & ledgerline.client.v1.ListSnapshotsResponse.$Shape;
                static create(properties?: ledgerline.client.v1.ListSnapshotsResponse.$Properties): ledgerline.client.v1.ListSnapshotsResponse;

                /**
                 * Encodes the specified ListSnapshotsResponse message. Does not implicitly {@link ledgerline.client.v1.ListSnapshotsResponse.verify|verify} messages.
                 * @param message ListSnapshotsResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ListSnapshotsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListSnapshotsResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ListSnapshotsResponse & ledgerline.client.v1.ListSnapshotsResponse.$Shape} ListSnapshotsResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ListSnapshotsResponse & ledgerline.client.v1.ListSnapshotsResponse.$Shape;
            }

            namespace ListSnapshotsResponse {

                /** Properties of a ListSnapshotsResponse. */
                interface $Properties {

                    /** ListSnapshotsResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** ListSnapshotsResponse snapshots */
                    snapshots?: ledgerline.client.v1.Snapshot.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ListSnapshotsResponse. */
                type $Shape = ledgerline.client.v1.ListSnapshotsResponse.$Properties;
            }

            /**
             * Properties of a VerifySnapshotsRequest.
             * @deprecated Use ledgerline.client.v1.VerifySnapshotsRequest.$Properties instead.
             */
            interface IVerifySnapshotsRequest extends ledgerline.client.v1.VerifySnapshotsRequest.$Properties {
            }

            /** Represents a VerifySnapshotsRequest. */
            class VerifySnapshotsRequest {

                /**
                 * Constructs a new VerifySnapshotsRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.VerifySnapshotsRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** VerifySnapshotsRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** VerifySnapshotsRequest partition. */
                partition: number;

                /**
                 * Creates a new VerifySnapshotsRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns VerifySnapshotsRequest instance
                 */
                static create(properties: ledgerline.client.v1.VerifySnapshotsRequest.$Shape): ledgerline.client.v1.VerifySnapshotsRequest & ledgerline.client.v1.VerifySnapshotsRequest.$Shape;
                static create(properties?: ledgerline.client.v1.VerifySnapshotsRequest.$Properties): ledgerline.client.v1.VerifySnapshotsRequest;

                /**
                 * Encodes the specified VerifySnapshotsRequest message. Does not implicitly {@link ledgerline.client.v1.VerifySnapshotsRequest.verify|verify} messages.
                 * @param message VerifySnapshotsRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.VerifySnapshotsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a VerifySnapshotsRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.VerifySnapshotsRequest & ledgerline.client.v1.VerifySnapshotsRequest.$Shape} VerifySnapshotsRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.VerifySnapshotsRequest & ledgerline.client.v1.VerifySnapshotsRequest.$Shape;
            }

            namespace VerifySnapshotsRequest {

                /** Properties of a VerifySnapshotsRequest. */
                interface $Properties {

                    /** VerifySnapshotsRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** VerifySnapshotsRequest partition */
                    partition?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a VerifySnapshotsRequest. */
                type $Shape = ledgerline.client.v1.VerifySnapshotsRequest.$Properties;
            }

            /**
             * Properties of a VerifySnapshotsResponse.
             * @deprecated Use ledgerline.client.v1.VerifySnapshotsResponse.$Properties instead.
             */
            interface IVerifySnapshotsResponse extends ledgerline.client.v1.VerifySnapshotsResponse.$Properties {
            }

            /** Represents a VerifySnapshotsResponse. */
            class VerifySnapshotsResponse {

                /**
                 * Constructs a new VerifySnapshotsResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.VerifySnapshotsResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** VerifySnapshotsResponse hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** VerifySnapshotsResponse verdicts. */
                verdicts: ledgerline.client.v1.VerifySnapshotsResponse.Verdict[];

                /**
                 * Creates a new VerifySnapshotsResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns VerifySnapshotsResponse instance
                 */
                static create(properties: ledgerline.client.v1.VerifySnapshotsResponse.$Shape): ledgerline.client.v1.VerifySnapshotsResponse & ledgerline.client.v1.VerifySnapshotsResponse.$Shape;
                static create(properties?: ledgerline.client.v1.VerifySnapshotsResponse.$Properties): ledgerline.client.v1.VerifySnapshotsResponse;

                /**
                 * Encodes the specified VerifySnapshotsResponse message. Does not implicitly {@link ledgerline.client.v1.VerifySnapshotsResponse.verify|verify} messages.
                 * @param message VerifySnapshotsResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.VerifySnapshotsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a VerifySnapshotsResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.VerifySnapshotsResponse & ledgerline.client.v1.VerifySnapshotsResponse.$Shape} VerifySnapshotsResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.VerifySnapshotsResponse & ledgerline.client.v1.VerifySnapshotsResponse.$Shape;
            }

            namespace VerifySnapshotsResponse {

                /** Properties of a VerifySnapshotsResponse. */
                interface $Properties {

                    /** VerifySnapshotsResponse hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** VerifySnapshotsResponse verdicts */
                    verdicts?: ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a VerifySnapshotsResponse. */
                type $Shape = ledgerline.client.v1.VerifySnapshotsResponse.$Properties;

                /**
                 * Properties of a Verdict.
                 * @deprecated Use ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties instead.
                 */
                interface IVerdict extends ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties {
                }

                /** Represents a Verdict. */
                class Verdict {

                    /**
                     * Constructs a new Verdict.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];

                    /** Verdict index. */
                    index: number;

                    /** Verdict error. */
                    error: string;

                    /**
                     * Creates a new Verdict instance using the specified properties.
                     * @param [properties] Properties to set
                     * @returns Verdict instance
                     */
                    static create(properties: ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Shape): ledgerline.client.v1.VerifySnapshotsResponse.Verdict & ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Shape;
                    static create(properties?: ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties): ledgerline.client.v1.VerifySnapshotsResponse.Verdict;

                    /**
                     * Encodes the specified Verdict message. Does not implicitly {@link ledgerline.client.v1.VerifySnapshotsResponse.Verdict.verify|verify} messages.
                     * @param message Verdict message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    static encode(message: ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Verdict message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns {ledgerline.client.v1.VerifySnapshotsResponse.Verdict & ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Shape} Verdict
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.VerifySnapshotsResponse.Verdict & ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Shape;
                }

                namespace Verdict {

                    /** Properties of a Verdict. */
                    interface $Properties {

                        /** Verdict index */
                        index?: number;

                        /** Verdict error */
                        error?: string;

                        /** Unknown fields preserved while decoding when enabled */
                        $unknowns?: Uint8Array[];
                    }

                    /** Shape of a Verdict. */
                    type $Shape = ledgerline.client.v1.VerifySnapshotsResponse.Verdict.$Properties;
                }
            }

            /**
             * Properties of a FetchSnapshotRequest.
             * @deprecated Use ledgerline.client.v1.FetchSnapshotRequest.$Properties instead.
             */
            interface IFetchSnapshotRequest extends ledgerline.client.v1.FetchSnapshotRequest.$Properties {
            }

            /** Represents a FetchSnapshotRequest. */
            class FetchSnapshotRequest {

                /**
                 * Constructs a new FetchSnapshotRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.FetchSnapshotRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** FetchSnapshotRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** FetchSnapshotRequest partition. */
                partition: number;

                /** FetchSnapshotRequest index. */
                index: number;

                /** FetchSnapshotRequest position. */
                position: number;

                /**
                 * Creates a new FetchSnapshotRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns FetchSnapshotRequest instance
                 */
                static create(properties: ledgerline.client.v1.FetchSnapshotRequest.$Shape): ledgerline.client.v1.FetchSnapshotRequest & ledgerline.client.v1.FetchSnapshotRequest.$Shape;
                static create(properties?: ledgerline.client.v1.FetchSnapshotRequest.$Properties): ledgerline.client.v1.FetchSnapshotRequest;

                /**
                 * Encodes the specified FetchSnapshotRequest message. Does not implicitly {@link ledgerline.client.v1.FetchSnapshotRequest.verify|verify} messages.
                 * @param message FetchSnapshotRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.FetchSnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a FetchSnapshotRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.FetchSnapshotRequest & ledgerline.client.v1.FetchSnapshotRequest.$Shape} FetchSnapshotRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.FetchSnapshotRequest & ledgerline.client.v1.FetchSnapshotRequest.$Shape;
            }

            namespace FetchSnapshotRequest {

                /** Properties of a FetchSnapshotRequest. */
                interface $Properties {

                    /** FetchSnapshotRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** FetchSnapshotRequest partition */
                    partition?: number;

                    /** FetchSnapshotRequest index */
                    index?: number;

                    /** FetchSnapshotRequest position */
                    position?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a FetchSnapshotRequest. */
                type $Shape = ledgerline.client.v1.FetchSnapshotRequest.$Properties;
            }

            /**
             * Properties of a SnapshotChunk.
             * @deprecated Use ledgerline.client.v1.SnapshotChunk.$Properties instead.
             */
            interface ISnapshotChunk extends ledgerline.client.v1.SnapshotChunk.$Properties {
            }

            /** Represents a SnapshotChunk. */
            class SnapshotChunk {

                /**
                 * Constructs a new SnapshotChunk.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.SnapshotChunk.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** SnapshotChunk hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** SnapshotChunk snapshot. */
                snapshot: ledgerline.client.v1.Snapshot;

                /** SnapshotChunk position. */
                position: number;

                /** SnapshotChunk data. */
                data: Uint8Array;

                /**
                 * Creates a new SnapshotChunk instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns SnapshotChunk instance
                 */
                static create(properties: ledgerline.client.v1.SnapshotChunk.$Shape): ledgerline.client.v1.SnapshotChunk & ledgerline.client.v1.SnapshotChunk.$Shape;
                static create(properties?: ledgerline.client.v1.SnapshotChunk.$Properties): ledgerline.client.v1.SnapshotChunk;

                /**
                 * Encodes the specified SnapshotChunk message. Does not implicitly {@link ledgerline.client.v1.SnapshotChunk.verify|verify} messages.
                 * @param message SnapshotChunk message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.SnapshotChunk.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SnapshotChunk message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.SnapshotChunk & ledgerline.client.v1.SnapshotChunk.$Shape} SnapshotChunk
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.SnapshotChunk & ledgerline.client.v1.SnapshotChunk.$Shape;
            }

            namespace SnapshotChunk {

                /** Properties of a SnapshotChunk. */
                interface $Properties {

                    /** SnapshotChunk hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** SnapshotChunk snapshot */
                    snapshot?: ledgerline.client.v1.Snapshot.$Properties;

                    /** SnapshotChunk position */
                    position?: number;

                    /** SnapshotChunk data */
                    data?: Uint8Array;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a SnapshotChunk. */
                type $Shape = ledgerline.client.v1.SnapshotChunk.$Properties;
            }

            /** EntryType enum. */
            enum EntryType {

                /** ENTRY_TYPE_UNSPECIFIED value */
                ENTRY_TYPE_UNSPECIFIED = 0,

                /** ENTRY_TYPE_NO_OP value */
                ENTRY_TYPE_NO_OP = 1,

                /** ENTRY_TYPE_BATCH value */
                ENTRY_TYPE_BATCH = 2,

                /** ENTRY_TYPE_SNAPSHOT_POINT value */
                ENTRY_TYPE_SNAPSHOT_POINT = 3,

                /** ENTRY_TYPE_MEMBERSHIP value */
                ENTRY_TYPE_MEMBERSHIP = 4
            }

            /**
             * Properties of an Entry.
             * @deprecated Use ledgerline.client.v1.Entry.$Properties instead.
             */
            interface IEntry extends ledgerline.client.v1.Entry.$Properties {
            }

            /** Represents an Entry. */
            class Entry {

                /**
                 * Constructs a new Entry.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.Entry.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Entry index. */
                index: number;

                /** Entry term. */
                term: number;

                /** Entry type. */
                type: ledgerline.client.v1.EntryType;

                /** Entry timestamp. */
                timestamp: number;

                /** Entry firstOffset. */
                firstOffset: number;

                /** Entry count. */
                count: number;

                /** Entry payload. */
                payload: Uint8Array;

                /** Entry previousDigest. */
                previousDigest: Uint8Array;

                /** Entry digest. */
                digest: Uint8Array;

                /**
                 * Creates a new Entry instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Entry instance
                 */
                static create(properties: ledgerline.client.v1.Entry.$Shape): ledgerline.client.v1.Entry & ledgerline.client.v1.Entry.$Shape;
                static create(properties?: ledgerline.client.v1.Entry.$Properties): ledgerline.client.v1.Entry;

                /**
                 * Encodes the specified Entry message. Does not implicitly {@link ledgerline.client.v1.Entry.verify|verify} messages.
                 * @param message Entry message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.Entry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Entry message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.Entry & ledgerline.client.v1.Entry.$Shape} Entry
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.Entry & ledgerline.client.v1.Entry.$Shape;
            }

            namespace Entry {

                /** Properties of an Entry. */
                interface $Properties {

                    /** Entry index */
                    index?: number;

                    /** Entry term */
                    term?: number;

                    /** Entry type */
                    type?: ledgerline.client.v1.EntryType;

                    /** Entry timestamp */
                    timestamp?: number;

                    /** Entry firstOffset */
                    firstOffset?: number;

                    /** Entry count */
                    count?: number;

                    /** Entry payload */
                    payload?: Uint8Array;

                    /** Entry previousDigest */
                    previousDigest?: Uint8Array;

                    /** Entry digest */
                    digest?: Uint8Array;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an Entry. */
                type $Shape = ledgerline.client.v1.Entry.$Properties;
            }

            /**
             * Properties of a ReadEntriesRequest.
             * @deprecated Use ledgerline.client.v1.ReadEntriesRequest.$Properties instead.
             */
            interface IReadEntriesRequest extends ledgerline.client.v1.ReadEntriesRequest.$Properties {
            }

            /** Represents a ReadEntriesRequest. */
            class ReadEntriesRequest {

                /**
                 * Constructs a new ReadEntriesRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.ReadEntriesRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ReadEntriesRequest hello. */
                hello: ledgerline.client.v1.ClientHello;

                /** ReadEntriesRequest partition. */
                partition: number;

                /** ReadEntriesRequest fromIndex. */
                fromIndex: number;

                /** ReadEntriesRequest toIndex. */
                toIndex: number;

                /**
                 * Creates a new ReadEntriesRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ReadEntriesRequest instance
                 */
                static create(properties: ledgerline.client.v1.ReadEntriesRequest.$Shape): ledgerline.client.v1.ReadEntriesRequest & ledgerline.client.v1.ReadEntriesRequest.$Shape;
                static create(properties?: ledgerline.client.v1.ReadEntriesRequest.$Properties): ledgerline.client.v1.ReadEntriesRequest;

                /**
                 * Encodes the specified ReadEntriesRequest message. Does not implicitly {@link ledgerline.client.v1.ReadEntriesRequest.verify|verify} messages.
                 * @param message ReadEntriesRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.ReadEntriesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReadEntriesRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.ReadEntriesRequest & ledgerline.client.v1.ReadEntriesRequest.$Shape} ReadEntriesRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.ReadEntriesRequest & ledgerline.client.v1.ReadEntriesRequest.$Shape;
            }

            namespace ReadEntriesRequest {

                /** Properties of a ReadEntriesRequest. */
                interface $Properties {

                    /** ReadEntriesRequest hello */
                    hello?: ledgerline.client.v1.ClientHello.$Properties;

                    /** ReadEntriesRequest partition */
                    partition?: number;

                    /** ReadEntriesRequest fromIndex */
                    fromIndex?: number;

                    /** ReadEntriesRequest toIndex */
                    toIndex?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ReadEntriesRequest. */
                type $Shape = ledgerline.client.v1.ReadEntriesRequest.$Properties;
            }

            /**
             * Properties of an EntriesMessage.
             * @deprecated Use ledgerline.client.v1.EntriesMessage.$Properties instead.
             */
            interface IEntriesMessage extends ledgerline.client.v1.EntriesMessage.$Properties {
            }

            /** Represents an EntriesMessage. */
            class EntriesMessage {

                /**
                 * Constructs a new EntriesMessage.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: ledgerline.client.v1.EntriesMessage.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** EntriesMessage hello. */
                hello: ledgerline.client.v1.ServerHello;

                /** EntriesMessage appliedIndex. */
                appliedIndex: number;

                /** EntriesMessage entries. */
                entries: ledgerline.client.v1.Entry[];

                /**
                 * Creates a new EntriesMessage instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns EntriesMessage instance
                 */
                static create(properties: ledgerline.client.v1.EntriesMessage.$Shape): ledgerline.client.v1.EntriesMessage & ledgerline.client.v1.EntriesMessage.$Shape;
                static create(properties?: ledgerline.client.v1.EntriesMessage.$Properties): ledgerline.client.v1.EntriesMessage;

                /**
                 * Encodes the specified EntriesMessage message. Does not implicitly {@link ledgerline.client.v1.EntriesMessage.verify|verify} messages.
                 * @param message EntriesMessage message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: ledgerline.client.v1.EntriesMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an EntriesMessage message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {ledgerline.client.v1.EntriesMessage & ledgerline.client.v1.EntriesMessage.$Shape} EntriesMessage
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): ledgerline.client.v1.EntriesMessage & ledgerline.client.v1.EntriesMessage.$Shape;
            }

            namespace EntriesMessage {

                /** Properties of an EntriesMessage. */
                interface $Properties {

                    /** EntriesMessage hello */
                    hello?: ledgerline.client.v1.ServerHello.$Properties;

                    /** EntriesMessage appliedIndex */
                    appliedIndex?: number;

                    /** EntriesMessage entries */
                    entries?: ledgerline.client.v1.Entry.$Properties[];

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an EntriesMessage. */
                type $Shape = ledgerline.client.v1.EntriesMessage.$Properties;
            }
        }
    }
}

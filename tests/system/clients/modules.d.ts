// What etcd3_programs.js takes from Node.js and npm, so that tsc can lint it without their types.
declare module 'etcd3';
declare module 'node:*';
declare const Buffer: any;
declare const process: any;
declare function require(name: string): any;

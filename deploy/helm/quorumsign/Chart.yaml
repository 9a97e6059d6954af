apiVersion: v2
name: quorumsign
description: A threshold remote signer for Tendermint and CometBFT validators, one cosigner in each zone
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.29.0-0"
